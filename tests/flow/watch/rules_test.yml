# For `promtool test rules`. Each fault of the stack `local` lasts from minute 5 to minute 24, and fires one rule.
rule_files: [rules.yml]
tests:
  - name: the watcher's findings
    interval: 1m
    input_series:
      - {series: 'rabbitry_finding{stack="local",slug="celery/task_failing",service="task shop.mail",host="web1"}', values: &fault _x5 1x19 stale}
      - {series: 'rabbitry_finding{stack="local",slug="celery/tasks_waiting",service="queue mails",host="web1"}', values: *fault}
      - {series: 'rabbitry_finding{stack="local",slug="beat/entry_overdue",service="entry nightly",host="web1"}', values: *fault}
      - {series: 'rabbitry_finding{stack="local",slug="beat/entry_failing",service="entry nightly",host="web1"}', values: *fault}
      - {series: 'rabbitry_finding{stack="local",slug="celery/new_dead_letters",service="queue tasks.dead of app",host="web1"}', values: *fault}
      - {series: 'rabbitry_finding{stack="local",slug="celery/dead_letters_full",service="queue tasks.dead of app",host="web1"}', values: *fault}
      - {series: 'rabbitry_finding{stack="local",slug="backup/not_copied",service="stack-backup",host="web1"}', values: *fault}
      - {series: 'rabbitry_finding{stack="local",slug="celery/releases_differ",service="application app",host="web1"}', values: *fault}
      - {series: 'rabbitry_finding{stack="local",slug="host/gone",service="host web2",host="web1"}', values: *fault}
      - {series: 'rabbitry_finding{stack="local",slug="redis/misconf",service="redis-server",host="web1"}', values: *fault}
      - {series: 'rabbitry_finding{stack="other",slug="host/gone",service="host web9",host="web8"}', values: 1x30}
    promql_expr_test:
      - {eval_time: 4m, expr: ALERTS, exp_samples: []}
      - eval_time: 6m
        expr: count by (alertname, slug) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="TaskFailsMoreOften",slug="celery/task_failing"}', value: 1}
          - {labels: '{alertname="TasksWaitTooLong",slug="celery/tasks_waiting"}', value: 1}
          - {labels: '{alertname="ScheduleEntryOverdue",slug="beat/entry_overdue"}', value: 1}
          - {labels: '{alertname="ScheduleEntryFails",slug="beat/entry_failing"}', value: 1}
          - {labels: '{alertname="NewDeadLetters",slug="celery/new_dead_letters"}', value: 1}
          - {labels: '{alertname="DeadLettersFull",slug="celery/dead_letters_full"}', value: 1}
          - {labels: '{alertname="BackupNotCopied",slug="backup/not_copied"}', value: 1}
          - {labels: '{alertname="ReleasesDiffer",slug="celery/releases_differ"}', value: 1}
          - {labels: '{alertname="HostGone",slug="host/gone"}', value: 1}
          - {labels: '{alertname="RabbitryFinding",slug="redis/misconf"}', value: 1}
      - {eval_time: 26m, expr: ALERTS, exp_samples: []}
    alert_rule_test:
      - eval_time: 6m
        alertname: TaskFailsMoreOften
        exp_alerts:
          - exp_labels: {stack: local, slug: celery/task_failing, service: task shop.mail, host: web1, severity: critical}
            exp_annotations: {summary: "the task shop.mail fails more often: ./inv tasks --failed"}

  - name: rules that need no finding
    interval: 1m
    input_series:
      - {series: 'up{stack="local",job="rabbitry",host="web1"}', values: &down 1x4 0x19 1x20}
      - {series: 'up{stack="local",job="rabbitmq",host="web1"}', values: *down}
      - {series: 'rabbitmq_alarms_memory_used_watermark{stack="local"}', values: &alarm 0x4 1x19 0x20}
      - {series: 'rabbitmq_alarms_free_disk_space_watermark{stack="local"}', values: *alarm}
      - {series: 'rabbitmq_disk_space_available_bytes{stack="local"}', values: 900x4 150x19 900x20}
      - {series: 'rabbitmq_disk_space_available_limit_bytes{stack="local"}', values: 100x45}
      - {series: 'rabbitmq_detailed_queue_messages_ready{stack="local",vhost="app",queue="mails"}', values: 0x4 10+10x19 0x20}
      - {series: 'rabbitmq_detailed_queue_consumers{stack="local",vhost="app",queue="mails"}', values: *down}
      - {series: 'rabbitmq_detailed_queue_messages{stack="local",vhost="app",queue="tasks.dead"}', values: 99x4 100x19 0x20}
      - {series: 'rabbitry_beat_tick_timestamp_seconds{stack="local",app="app"}', values: 0+60x4 240x19 1500+60x20}
    promql_expr_test:
      - {eval_time: 4m, expr: ALERTS, exp_samples: []}
      - eval_time: 24m
        expr: count by (alertname) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="RabbitryWatcherSilent"}', value: 1}
          - {labels: '{alertname="RabbitmqDown"}', value: 1}
          - {labels: '{alertname="RabbitmqMemoryAlarm"}', value: 1}
          - {labels: '{alertname="RabbitmqDiskAlarm"}', value: 1}
          - {labels: '{alertname="RabbitmqDiskNearAlarm"}', value: 1}
          - {labels: '{alertname="QueueWithoutWorker"}', value: 1}
          - {labels: '{alertname="QueueOnlyGrows"}', value: 1}
          - {labels: '{alertname="DeadLettersPileUp"}', value: 1}
          - {labels: '{alertname="BeatSilent"}', value: 1}
      - {eval_time: 26m, expr: ALERTS, exp_samples: []}
