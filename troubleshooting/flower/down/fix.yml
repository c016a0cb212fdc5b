# Starts Flower.
- name: Start Flower
  hosts: dashboard
  gather_facts: false
  become: true
  tasks:
    - name: Start stack-flower
      rabbitry.stack.services:
        names: "{{ rabbitry_plan.apps | rabbitry.stack.app_services('flower') }}"
        state: started
