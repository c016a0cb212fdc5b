# Silences the worker with the late clock.
- name: End the late worker
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Stop it
      ansible.builtin.systemd_service:
        name: trouble-late
        state: stopped
    - name: Remove what it was made of
      ansible.builtin.file:
        path: /tmp/rabbitry-trouble
        state: absent
    - name: Let the workers forget what they heard
      rabbitry.stack.services:
        names: "{{ rabbitry_plan.apps | rabbitry.stack.app_services('worker') }}"
        state: restarted
