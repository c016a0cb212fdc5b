# Removes the drop-in of break.yml.
- name: Remove the drop-in
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Remove its file
      ansible.builtin.file:
        path: /etc/systemd/system/stack-worker-default.service.d/override.conf
        state: absent

    - name: Reload systemd
      ansible.builtin.systemd_service:
        daemon_reload: true
