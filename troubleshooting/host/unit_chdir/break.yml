# Changes one line of the unit, as an editor would.
- name: Change the unit
  hosts: dashboard
  gather_facts: false
  become: true
  tasks:
    - name: Name a directory that is not there
      ansible.builtin.lineinfile:
        path: /etc/systemd/system/stack-flower.service
        regexp: '^WorkingDirectory='
        line: WorkingDirectory=/opt/rabbitry/releases/gone
    - name: Restart stack-flower
      ansible.builtin.systemd_service:
        name: stack-flower
        state: restarted
        daemon_reload: true
        no_block: true
