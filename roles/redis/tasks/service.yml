# All that a host needs for Redis, applied in one call.
---
- name: Redis is installed, configured and running
  ansible.builtin.import_role:
    name: rabbitry.stack.service
    # The module `services` checks these variables itself, with better messages.
    rolespec_validate: false
  vars:
    service_owner: redis
    service_packages:
      names: "{{ __redis_packages + redis_newer_packages }}"
      mask: "{{ __redis_held_units }}"
    service_data:
      service: redis-server
      path: "{{ __redis_data }}"
      usual: "{{ __redis_data_dir }}"
      content: "{{ __redis_data_files }}"
      unused: "{{ __redis_unused_files }}"
      files: "{{ __redis_data_files + ['node.conf', 'sentinel'] }}"
      brought: "{{ [__redis_data] | difference([__redis_data_dir]) }}"
      password: "{{ redis_password }}"
      # Each command there ends with a line end. A base file is a snapshot, which may end in any byte.
      appended: ["{{ __redis_data_files[1] }}/{{ __redis_data_files[2] }}.*.incr.aof"]
    service_place:
      directories: "{{ __redis_directories + (__redis_sentinel_directories if __redis_replicated else []) }}"
      links: "{{ __redis_links }}"
      files: "{{ __redis_config_files + ([__redis_needrestart] if __redis_defers_restarts else []) }}"
      absent: "{{ [__redis_needrestart.path] if ansible_facts.os_family == 'Debian' and not __redis_defers_restarts else [] }}"
      secret_files: "{{ __redis_secret_files }}"
      trees: "{{ __redis_trees }}"
    service_selinux: "{{ __redis_selinux if ansible_facts.os_family == 'RedHat' else {} }}"
    service_sandbox: "{{ __redis_unit_sandbox }}"
    service_definitions: "{{ [] if __redis_files_only is defined else __redis_services }}"
    service_prune: "{{ __redis_files_only is not defined }}"
    service_wait: "{{ redis_wait }}"
