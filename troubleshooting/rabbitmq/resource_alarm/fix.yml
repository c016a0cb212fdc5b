# Restores the declared limit, which clears the alarm immediately.
- name: Raise the limit
  hosts: brokers
  gather_facts: false
  become: true
  tasks:
    - name: Allow as much as declared
      ansible.builtin.command: "rabbitmqctl set_vm_memory_high_watermark {{ stack_memory_high_watermark }}"
      changed_when: true
