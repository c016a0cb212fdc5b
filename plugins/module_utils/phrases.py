"""The words by which one part of Rabbitry recognises a message that another part has written.

Such a message travels as text: in evidence, or in Ansible's results. Its writer and
its reader both take the words from here. Saved evidence has the present words, so add, and do
not reword.
"""

REFUSES_CONNECTIONS = "refuses connections"
NO_PYTHON = "is not there"
NOT_RUNNING = "is not running"
UNREADABLE = "cannot be read"
NO_PROGRAM = "is neither in the application's environment nor on host"
# With a host and a reason.
NOT_REACHED = "host {} cannot be reached: {}"
