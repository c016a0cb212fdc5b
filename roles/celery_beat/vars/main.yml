__celery_beat_layout: "{{ ansible_facts | default({}) | rabbitry.stack.layout }}"

__celery_beat_suffix: "{{ '-' ~ celery_beat_app if celery_beat_app else '' }}"

__celery_beat_name: "stack-beat{{ __celery_beat_suffix }}"

__celery_beat_exec_prefix: "{{ [celery_beat_control_dir ~ '/exec', __celery_beat_name] if celery_beat_control_dir else [] }}"
