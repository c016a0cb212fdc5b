# Starts the workers, and has them started at boot.
- name: Start the workers
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Start them
      rabbitry.stack.services:
        names: "{{ rabbitry_plan.apps | rabbitry.stack.app_services('worker') }}"
        state: started
