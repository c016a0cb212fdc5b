# Serves a package index with a certificate that nobody signed, as an intercepting proxy does.
- name: Serve packages with an unknown certificate
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Create the example's directory
      ansible.builtin.file:
        path: /tmp/rabbitry-trouble
        state: directory
        mode: "0755"
    - name: Create a virtualenv
      ansible.builtin.command: "{{ ansible_playbook_python | dirname }}/uv venv --python /usr/bin/python3 /tmp/rabbitry-trouble/venv"
      args:
        creates: /tmp/rabbitry-trouble/venv
    - name: Install what the example needs
      ansible.builtin.command: >-
        {{ ansible_playbook_python | dirname }}/uv pip install --python /tmp/rabbitry-trouble/venv/bin/python pip
      environment:
        UV_SYSTEM_CERTS: "1"
      changed_when: true
    - name: Make a certificate
      ansible.builtin.command: >-
        openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=localhost -addext subjectAltName=DNS:localhost
        -keyout /tmp/rabbitry-trouble/key.pem -out /tmp/rabbitry-trouble/ca.pem
      args:
        creates: /tmp/rabbitry-trouble/ca.pem
    - name: Write a server
      ansible.builtin.copy:
        dest: /tmp/rabbitry-trouble/index.py
        mode: "0644"
        content: |
          import functools
          import http.server
          import ssl

          serve = functools.partial(http.server.SimpleHTTPRequestHandler, directory="/tmp/rabbitry-trouble/index")
          server = http.server.ThreadingHTTPServer(("127.0.0.1", 8443), serve)
          context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
          context.load_cert_chain("/tmp/rabbitry-trouble/ca.pem", "/tmp/rabbitry-trouble/key.pem")
          server.socket = context.wrap_socket(server.socket, server_side=True)
          server.serve_forever()
    - name: Start it
      ansible.builtin.command: systemd-run --unit rabbitry-trouble /usr/bin/python3 /tmp/rabbitry-trouble/index.py
      changed_when: true
