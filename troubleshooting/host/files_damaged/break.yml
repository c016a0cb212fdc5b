# Deletes a file that Flower reads at its start.
- name: Delete Flower's configuration
  hosts: dashboard
  gather_facts: false
  become: true
  tasks:
    - name: Delete the file
      ansible.builtin.file:
        path: /etc/rabbitry/flowerconfig.py
        state: absent
    - name: Restart stack-flower
      ansible.builtin.systemd_service:
        name: stack-flower
        state: restarted
        no_block: true
