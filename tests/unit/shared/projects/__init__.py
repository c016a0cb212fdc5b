"""Users' projects: their files, and the machine on which `init` and `dev` meet them."""
