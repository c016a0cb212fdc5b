# Writes a program whose task returns an object, and stores its result as a worker does.
- name: A result that is not JSON
  hosts: workers
  gather_facts: false
  become: true
  tasks:
    - name: Create the example's directory
      ansible.builtin.file:
        path: /tmp/rabbitry-trouble
        state: directory
        mode: "0755"
    - name: Write the program
      ansible.builtin.copy:
        dest: /tmp/rabbitry-trouble/run
        mode: "0755"
        content: |
          #!/opt/rabbitry/venv/bin/python -B
          import celery

          app = celery.Celery("example", backend="cache+memory://")
          app.conf.task_store_eager_result = True


          class Receipt:
              number = 7


          @app.task(name="example.invoice")
          def invoice():
              return Receipt()


          invoice.apply().get()
