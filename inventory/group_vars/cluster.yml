# What the environment `cluster` decides differently from all/stack.yml.

# The servers listen on the address of their host's `ansible_host` or name in the inventory. If the hosts have a private
# network, give each its address there as `stack_address`. docs/reference/ports.md lists the ports.

# Passwords and tasks travel between the hosts: encrypted, and every client checks with whom it speaks. See docs/tls.md.
stack_tls: only
