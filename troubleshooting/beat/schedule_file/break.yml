# Makes root the owner of beat's directory, as a first start with sudo does.
- name: Make beat's schedule unwritable
  hosts: scheduler
  gather_facts: false
  become: true
  tasks:
    - name: Make root the owner of the directory
      ansible.builtin.file:
        path: /var/lib/rabbitry/beat
        owner: root
        group: root
        mode: "0700"
        recurse: true
    - name: Restart stack-beat
      ansible.builtin.systemd_service:
        name: stack-beat
        state: restarted
        daemon_reload: true
        no_block: true
