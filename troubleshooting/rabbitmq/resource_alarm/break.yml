# Sets the memory limit below what the broker uses at startup.
- name: Lower the limit
  hosts: brokers
  gather_facts: false
  become: true
  tasks:
    - name: Allow one megabyte
      ansible.builtin.command: rabbitmqctl set_vm_memory_high_watermark absolute 1MB
      changed_when: true
