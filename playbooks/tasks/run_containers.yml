# Runs the stack in containers on this machine. If a step fails, they get their earlier files and images back.
- name: Save the files that the containers run with
  rabbitry.stack.containers:
    file: "{{ rabbitry_plan.containers.compose_file }}"
    env_file: "{{ rabbitry_plan.containers.directory }}/.env"
    project: "{{ wiring_project }}"
    state: saved

- name: Update the containers, or go back
  block:
    - name: Update the containers
      ansible.builtin.import_tasks: change_containers.yml
  always:
    - name: Restore the saved files
      rabbitry.stack.containers:
        file: "{{ rabbitry_plan.containers.compose_file }}"
        env_file: "{{ rabbitry_plan.containers.directory }}/.env"
        env_copy: "{{ rabbitry_plan.containers.dotenv }}"
        project: "{{ wiring_project }}"
        state: earlier
      when: containers_started is undefined or containers_started is failed
