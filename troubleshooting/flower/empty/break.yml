# Lets Flower use another broker than the workers.
- name: Give Flower another broker
  hosts: dashboard
  gather_facts: false
  become: true
  tasks:
    - name: Name a broker in Flower's command
      ansible.builtin.replace:
        path: /etc/systemd/system/stack-flower.service
        regexp: celery -A (\S+) flower
        replace: celery -A \1 --broker=memory:// flower
    - name: Restart stack-flower
      ansible.builtin.systemd_service:
        name: stack-flower
        state: restarted
        daemon_reload: true
        no_block: true
