# Deletes empty queues of another type than declared, and declares them anew.
- name: Delete empty queues of the wrong type
  hosts: brokers
  gather_facts: false
  become: true
  tasks:
    - name: List the queues of each application
      ansible.builtin.command: "rabbitmqctl -q list_queues -p {{ item.vhost }} name type messages --formatter json"
      loop: "{{ rabbitry_plan.apps }}"
      loop_control:
        label: "{{ item.vhost }}"
      register: inequivalent_queues
      changed_when: false
      check_mode: false
    - name: Delete those that are empty
      # RabbitMQ does not know --if-empty for quorum queues.
      ansible.builtin.command:
        argv: "{{ ['rabbitmqctl', 'delete_queue', '-p', item.0.vhost, item.1] + (['--if-empty'] if found.type == 'classic' else []) }}"
      vars:
        listed: "{{ inequivalent_queues.results | selectattr('item.vhost', 'equalto', item.0.vhost) | first }}"
        found: "{{ listed.stdout | from_json | selectattr('name', 'equalto', item.1) | first | default({}) }}"
      loop: "{{ rabbitry_plan.apps | subelements('queues') }}"
      loop_control:
        label: "{{ item.1 }}"
      when: found and found.type != item.0.queue_type and found.messages == 0
      changed_when: true
- name: Restore the declared configuration
  ansible.builtin.import_playbook: ../../../playbooks/site.yml
