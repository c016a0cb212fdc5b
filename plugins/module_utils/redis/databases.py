"""How the applications of a stack share the databases of Redis."""

# Redis numbers its databases from 0 to this one. Results have the first ones, and tasks the last ones.
LAST_DATABASE = 15
