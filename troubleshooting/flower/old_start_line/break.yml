# Writes Flower's command line as old tutorials have it.
- name: Start Flower with an outdated command line
  hosts: dashboard
  gather_facts: false
  become: true
  tasks:
    - name: Move the application behind the word flower
      ansible.builtin.replace:
        path: /etc/systemd/system/stack-flower.service
        regexp: celery -A (\S+) flower
        replace: celery flower -A \1
    - name: Restart stack-flower
      ansible.builtin.systemd_service:
        name: stack-flower
        state: restarted
        daemon_reload: true
        no_block: true
