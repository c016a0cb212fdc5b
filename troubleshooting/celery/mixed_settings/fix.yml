# Removes the setting again.
- name: New names only
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Remove it
      ansible.builtin.lineinfile:
        path: /opt/rabbitry/current/sample/celeryconfig.py
        line: CELERYD_CONCURRENCY = 2
        state: absent

    - name: Restart the workers
      rabbitry.stack.services:
        names: "{{ rabbitry_plan.apps | rabbitry.stack.app_services('worker') }}"
        state: restarted
        wait: false  # a server that they need may be down too
