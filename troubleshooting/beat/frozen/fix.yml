# Starts beat anew.
- name: Start beat anew
  hosts: scheduler
  gather_facts: false
  become: true
  tasks:
    - name: Restart stack-beat
      rabbitry.stack.services:
        names: "{{ rabbitry_plan.apps | rabbitry.stack.app_services('beat') }}"
        state: restarted
