# Simulates a run that was interrupted after it changed a file, and before it restarted the service.
- name: Interrupt a run halfway
  hosts: dashboard
  gather_facts: false
  become: true
  tasks:
    - name: Begin a run
      rabbitry.stack.seal:
        state: absent

    - name: Change a file
      ansible.builtin.lineinfile:
        path: /etc/rabbitry/flowerconfig.py
        line: "# halfway"
