# Restarts the workers, which clears the finding.
- name: Restart the workers
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Restart the workers
      rabbitry.stack.services:
        names: "{{ rabbitry_plan.apps | rabbitry.stack.app_services('worker') }}"
        state: restarted

    - name: Remove it
      ansible.builtin.file:
        path: /tmp/rabbitry-trouble
        state: absent
