# All that a host needs for RabbitMQ, applied in one call.
---
- name: RabbitMQ is installed, configured and running
  ansible.builtin.import_role:
    name: rabbitry.stack.service
    # The module `services` checks these variables itself, with better messages.
    rolespec_validate: false
  vars:
    service_owner: rabbitmq
    service_packages:
      names: "{{ __rabbitmq_wanted }}"
      sources: "{{ __rabbitmq_vendor.sources }}"
      mask: "{{ __rabbitmq_held_units }}"
    service_data:
      service: rabbitmq-server
      path: "{{ __rabbitmq_data }}"
      usual: "{{ __rabbitmq_data_dir }}"
      content: ["{{ rabbitmq_node_name }}/"]
      others: ["*@*/"]
      keep: "rabbitmq_node_name: %s"
      brought: "{{ __rabbitmq_brought | map(attribute='path') }}"
      first_start: ["{{ rabbitmq_node_name }}", "{{ rabbitmq_node_name }}-feature_flags"]
      # A node that reports a failure is restarted, unless the cluster lacks another node already.
      username: "{{ '' if __rabbitmq_absent | default([]) else rabbitmq_admin_user }}"
      password: "{{ __rabbitmq_member.password }}"
    service_place:
      directories: "{{ __rabbitmq_brought }}"
      files: >-
        {{ __rabbitmq_files + (__rabbitmq_node_tls_files if __rabbitmq_between_nodes else [])
          + ([__rabbitmq_needrestart] if __rabbitmq_defers_restarts else [])
          + __rabbitmq_pin_files | default([]) | selectattr('content') | list }}
      absent: "{{ [__rabbitmq_needrestart.path] if ansible_facts.os_family == 'Debian' and not __rabbitmq_defers_restarts else [] }}"
      secret_files: "{{ [__rabbitmq_document] + __rabbitmq_cookie_files + __rabbitmq_certificate_files }}"
      links: "{{ __rabbitmq_masks }}"
      trees: "{{ __rabbitmq_trees + (__rabbitmq_home_trees if ansible_facts.os_family != 'Darwin' else []) }}"
    service_selinux: "{{ __rabbitmq_selinux if ansible_facts.os_family == 'RedHat' else {} }}"
    service_definitions: "{{ [] if __rabbitmq_files_only is defined else __rabbitmq_services }}"
    service_prune: "{{ __rabbitmq_files_only is not defined }}"
    service_wait: "{{ rabbitmq_wait }}"
