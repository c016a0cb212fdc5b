# Stops the worker whose clock is late.
- name: Stop the late worker
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Stop it
      ansible.builtin.systemd_service:
        name: trouble-late
        state: stopped
    - name: Remove its files
      ansible.builtin.file:
        path: /tmp/rabbitry-trouble
        state: absent
    - name: Clear the workers' warning
      rabbitry.stack.services:
        names: "{{ rabbitry_plan.apps | rabbitry.stack.app_services('worker') }}"
        state: restarted
