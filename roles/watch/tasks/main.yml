- name: Watcher is running
  ansible.builtin.import_role:
    name: rabbitry.stack.service
    # The module `services` checks these variables itself, with better messages.
    rolespec_validate: false
  vars:
    service_owner: watch
    service_packages: "{{ {'names': ['apprise']} if __watch_installs_apprise else {} }}"
    service_definitions: ["{{ __watch_service }}"]
    service_place: "{{ __watch_files }}"
