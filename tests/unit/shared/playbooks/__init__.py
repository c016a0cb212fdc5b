"""Small checkouts and inventories on which tests run the real Ansible."""
