# Makes pip trust the certificate, then stops the server.
- name: Trust the certificate
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Ask the index with the certificate
      ansible.builtin.command: >-
        /tmp/rabbitry-trouble/venv/bin/python -c
        "import ssl, urllib.request;
        trust = ssl.create_default_context(cafile='/tmp/rabbitry-trouble/ca.pem');
        urllib.request.urlopen('https://localhost:8443/', context=trust)"
      register: index_answer
      failed_when: "'CERTIFICATE' in index_answer.stderr"
      changed_when: false
    - name: Stop the server
      ansible.builtin.systemd_service:
        name: rabbitry-trouble
        state: stopped
    - name: Remove the example
      ansible.builtin.file:
        path: /tmp/rabbitry-trouble
        state: absent
