# Starts beat.
- name: Start beat
  hosts: scheduler
  gather_facts: false
  become: true
  tasks:
    - name: Start stack-beat
      rabbitry.stack.services:
        names: "{{ rabbitry_plan.apps | rabbitry.stack.app_services('beat') }}"
        state: started
