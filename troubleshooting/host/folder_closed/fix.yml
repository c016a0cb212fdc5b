# Does what the finding's hint says.
- name: Open /opt
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Let every account enter it
      ansible.builtin.file:
        path: /opt
        mode: u+rwx,a+x
