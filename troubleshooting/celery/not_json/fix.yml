# Lets the task return a number in place of the object.
- name: Return a JSON-serializable value
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Change the task
      ansible.builtin.replace:
        path: /tmp/rabbitry-trouble/run
        regexp: return Receipt\(\)$
        replace: return Receipt().number
    - name: Run it
      ansible.builtin.command: /tmp/rabbitry-trouble/run
      changed_when: false
    - name: Remove the example
      ansible.builtin.file:
        path: /tmp/rabbitry-trouble
        state: absent
