# Writes the command that builds psycopg2 from its source.
- name: A package that is compiled
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Create the example's directory
      ansible.builtin.file:
        path: /tmp/rabbitry-trouble
        state: directory
        mode: "0755"

    - name: Write install.sh
      ansible.builtin.copy:
        dest: /tmp/rabbitry-trouble/install.sh
        mode: "0644"
        content: |
          set -e
          uv=/root/rabbitry/.venv/bin/uv
          export UV_SYSTEM_CERTS=1
          $uv -q venv --clear --python /usr/bin/python3 /tmp/rabbitry-trouble/venv
          # A host with PostgreSQL has pg_config, and the build looks for it on PATH.
          PATH=/nonexistent $uv pip install --no-cache --python /tmp/rabbitry-trouble/venv/bin/python "${1:-psycopg2==2.9.10}"
