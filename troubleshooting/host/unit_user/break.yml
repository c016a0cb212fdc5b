# Changes one line of the unit, as an editor would.
- name: Change the unit
  hosts: scheduler
  gather_facts: false
  become: true
  tasks:
    - name: Name an account that is not there
      ansible.builtin.lineinfile:
        path: /etc/systemd/system/stack-beat.service
        regexp: '^User='
        line: User=nosuchuser
    - name: Restart stack-beat
      ansible.builtin.systemd_service:
        name: stack-beat
        state: restarted
        daemon_reload: true
        no_block: true
