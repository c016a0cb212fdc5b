# The same as replace_programs.yml, for a run by hand. A failure would end the run, and no command would take the other hosts back.
# So it puts all hosts into the group `rabbitry_stopped`, for steps/take_back.yml.
- name: Replace the programs unless a host has failed
  any_errors_fatal: false
  ignore_unreachable: true
  block:
    - name: Replace the programs
      ansible.builtin.include_tasks: replace_programs.yml
      when: rabbitry_by == 'rollback' or 'rabbitry_stopped' not in groups

    - name: Report the unreachable host
      ansible.builtin.fail:
        msg: host {{ inventory_hostname }} cannot be reached, and may start with either release
      when: __celery_app_rollout | default({}) is unreachable
  rescue:
    - name: Select all hosts for the way back
      ansible.builtin.group_by:
        key: rabbitry_guarded
        parents: rabbitry_stopped
      changed_when: false

    - name: Leave the host out if it is unreachable or cannot go back
      ansible.builtin.group_by:
        key: rabbitry_given_up
      changed_when: false
      when: rabbitry_by == 'rollback' or __celery_app_rollout | default({}) is unreachable
