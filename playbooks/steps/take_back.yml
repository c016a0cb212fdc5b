# Ends a run by hand in which a host has failed in its turn: all hosts go back, as a command makes them do by rollback.yml.
- name: Go back
  ansible.builtin.import_playbook: go_back.yml
  vars: {rabbitry_among: "&rabbitry_stopped:!rabbitry_given_up"}

- name: Failure
  hosts: "{{ 'rabbitry_stopped' | rabbitry.stack.known_groups(groups) }}"
  gather_facts: false
  become: true
  tasks:
    - name: Mark the host as free
      rabbitry.stack.seal:
        state: free
      ignore_unreachable: true

    - name: Report the failure, and the release that runs
      ansible.builtin.fail:
        msg: >-
          {{ ansible_failed_result.msg | default('another host has failed')
            ~ ('; release ' ~ take_back_release[:8] ~ ' runs on ' ~ inventory_hostname if take_back_release else '') }}
      vars:
        take_back_release: >-
          {{ __celery_app_rollout.release | default('') if wiring_replaced_apps | length == 1 and 'rabbitry_given_up' not in group_names else '' }}
