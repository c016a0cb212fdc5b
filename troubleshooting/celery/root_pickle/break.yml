# Makes the application accept pickle.
- name: Pickle in the settings
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Add it
      ansible.builtin.replace:
        path: /opt/rabbitry/lib/stack_settings.json
        regexp: '"settings": \{'
        replace: '"settings": {"accept_content": ["pickle", "json"],'
