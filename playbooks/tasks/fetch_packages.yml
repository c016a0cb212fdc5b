# Starts one package transaction for all roles of a host and does not wait for it, so that the application is built at the
# same time. Each role later finds its packages installed, or waits for the transaction. Installed servers are not upgraded
# here, because that would stop them on all hosts at once.
- name: Start the installation of the packages of all roles
  rabbitry.stack.packages:
    owner: site
    names: "{{ packages_names }}"
    sources: "{{ packages_vendor.sources }}"
    mask: "{{ packages_facts | selectattr('key', 'search', '_masked_units$') | map(attribute='value') | flatten }}"
    wait: false
  when: packages_names | length > 0
  vars:
    packages_roles: "{{ rabbitry_plan.root }}/roles"
    # The files with a role's package names for the platform, found in the same way as in the role.
    packages_platforms:
      - "{{ ansible_facts.os_family }}-{{ stack_redis_package }}.yml"
      - "{{ ansible_facts.os_family }}-{{ ansible_facts.distribution_major_version }}.yml"
      - "{{ ansible_facts.os_family }}.yml"
    packages_files:
      brokers: "{{ lookup('ansible.builtin.first_found', packages_platforms, paths=packages_roles ~ '/rabbitmq/vars') }}"
      backends: "{{ lookup('ansible.builtin.first_found', packages_platforms, paths=packages_roles ~ '/redis/vars') }}"
    packages_facts: >-
      {{ query('ansible.builtin.file', *(rabbitry_plan.groups | select('in', packages_files) | map('extract', packages_files)))
        | map('from_yaml') | map('dict2items') | flatten }}
    # The path as seen from playbooks/, as for site.yml and the role.
    packages_key: >-
      {{ [rabbitry_plan.root, 'playbooks', stack_rabbitmq_vendor_key | expanduser] | path_join if stack_rabbitmq_vendor_key
        else packages_roles ~ '/rabbitmq/files/rabbitmq-release-signing-key.asc' }}
    packages_vendor: >-
      {{ ('brokers' in rabbitry_plan.groups) | ternary(stack_rabbitmq_source, 'distribution')
        | rabbitry.stack.rabbitmq_vendor(ansible_facts, url=stack_rabbitmq_vendor_url,
          version=stack_rabbitmq_vendor_version, erlang_version=stack_rabbitmq_vendor_erlang_version,
          key=lookup('ansible.builtin.file', packages_key)) }}
    # A running supervisord is only replaced when the stack is stopped and started.
    packages_names: >-
      {{ (packages_facts | selectattr('key', 'search', '_packages$') | map(attribute='value') | flatten)
        + (packages_vendor.names if not ansible_facts.rabbitry.packages['rabbitmq-server'].installed else [])
        + (rabbitry_plan.apps | map(attribute='packages') | flatten
          | rabbitry.stack.system_packages(ansible_facts.os_family, ansible_facts.distribution_major_version | default(''))
          if group_names | intersect(['workers', 'scheduler', 'dashboard']) else [])
        + (['supervisor'] if ansible_facts.rabbitry.supervisor == 'supervisord' else [])
        + (ansible_facts.rabbitry.newer | selectattr('role', 'eq', 'service') | map(attribute='pin') | list) }}
