- name: Install what the variables describe
  ansible.builtin.import_tasks: install.yml
  vars:
    service_description:
      owner: "{{ service_owner }}"
      packages: "{{ service_packages }}"
      place: "{{ service_place }}"
      definitions: "{{ service_definitions }}"
      data: "{{ service_data }}"
      selinux: "{{ service_selinux }}"
      sandbox: "{{ service_sandbox }}"
