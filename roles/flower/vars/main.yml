__flower_layout: "{{ ansible_facts | default({}) | rabbitry.stack.layout }}"

__flower_suffix: "{{ '-' ~ flower_app if flower_app else '' }}"

__flower_name: "stack-flower{{ __flower_suffix }}"

__flower_config_file: "{{ __flower_layout.configuration }}/flowerconfig{{ __flower_suffix }}.py"

__flower_state_dir: "{{ __flower_layout.state }}/flower{{ __flower_suffix }}"

__flower_certificate_path: "{{ __flower_layout.configuration }}/certificates/flower{{ __flower_suffix }}"

# What stands before the path of every page, that of its health too: "" or "/flower".
__flower_url_path: "{{ ('/' ~ flower_url_prefix.strip('/')).rstrip('/') }}"

__flower_host: "{{ flower_reach or ('127.0.0.1' if flower_bind in ['', '0.0.0.0', '::'] else flower_bind) }}"
