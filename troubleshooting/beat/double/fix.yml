# Stops the second beat.
- name: Stop the second beat
  hosts: scheduler
  gather_facts: false
  become: true
  tasks:
    - name: Stop it
      ansible.builtin.systemd_service:
        name: trouble-beat
        state: stopped
    - name: Remove its schedule files
      ansible.builtin.file:
        path: "{{ item }}"
        state: absent
      loop:
        - /tmp/rabbitry-trouble-beat
        - /tmp/rabbitry-trouble-beat-shm
        - /tmp/rabbitry-trouble-beat-wal
    - name: Start stack-beat
      rabbitry.stack.services:
        names: "{{ rabbitry_plan.apps | rabbitry.stack.app_services('beat') }}"
        state: started
