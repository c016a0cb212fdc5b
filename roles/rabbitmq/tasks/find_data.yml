# Entry point that changes nothing: adds hosts with the data of their node to the group `rabbitry_holder`.
---
- name: Look for the node's data
  rabbitry.stack.cookie:
    value: "{{ rabbitmq_cookie }}"
  register: __rabbitmq_found_data

- name: Group brokers with data
  ansible.builtin.group_by:
    key: rabbitry_holder
  changed_when: false
  when: rabbitmq_node_name in __rabbitmq_found_data.members
