# Asks for a result that was never stored.
- name: A result that stays pending
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Create the example's directory
      ansible.builtin.file:
        path: /tmp/rabbitry-trouble
        state: directory
        mode: "0755"

    - name: Write ask.py
      ansible.builtin.copy:
        dest: /tmp/rabbitry-trouble/ask.py
        mode: "0644"
        content: |
          from sample.tasks import add

          sent = add.apply_async((1, 2), ignore_result=True)
          again = add.AsyncResult(sent.id)
          print(again.state)
          print(again.get(timeout=2))
