__monitoring_folder: "{{ (ansible_facts | default({}) | rabbitry.stack.layout).configuration }}/prometheus"
