# Damages the file that Redis loads at its start, after a copy of it was made.
- name: Damage the data
  hosts: backends
  gather_facts: false
  become: true
  tasks:
    - name: Stop Redis
      ansible.builtin.systemd_service:
        name: redis-server
        state: stopped
    - name: Make a place for the copy
      ansible.builtin.file:
        path: /tmp/rabbitry-trouble
        state: directory
        mode: "0700"
    - name: Find what Redis loads
      ansible.builtin.find:
        paths: /var/lib/redis/appendonlydir
        patterns: "*.incr.aof"
      register: redis_aof
    - name: Copy it
      ansible.builtin.copy:
        src: "{{ redis_aof.files[-1].path }}"
        dest: /tmp/rabbitry-trouble/copy.aof
        remote_src: true
        mode: preserve
    - name: Write garbage into it
      ansible.builtin.shell: printf 'damaged\r\n' >>{{ redis_aof.files[-1].path | quote }}
      changed_when: true
    - name: Start Redis
      ansible.builtin.systemd_service:
        name: redis-server
        state: started
        no_block: true
