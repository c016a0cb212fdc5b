# Stops the extra beat.
- name: Stop the extra beat
  hosts: dashboard
  gather_facts: false
  become: true
  tasks:
    - name: Stop it
      ansible.builtin.systemd_service:
        name: trouble-beat
        state: stopped
    - name: Remove its schedule file
      ansible.builtin.shell: rm -f /tmp/rabbitry-trouble-beat*
      changed_when: true
