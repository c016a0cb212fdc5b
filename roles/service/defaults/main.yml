# The variables of the role service, which your play may set.
# `./inv render` writes this file from meta/argument_specs.yml, and keeps only the values that are templates.

## Services

# Services to run, in the order in which they start. README.md explains the keys of an entry: name, description, command, user,
# group, working_dir, environment, environment_file, restart, restart_delay, stop_signal, stop_timeout, open_files, memory_limit,
# umask, after, runtime_dirs, wait_for, ready, fresh, watch, tolerated, log_files, unit, formula, unit_options, when.
service_definitions: []

# Name for this set of services, by which a later run finds those that are no longer listed.
service_owner: service

# Whether the owner's services that are no longer listed are stopped and removed.
service_prune: true

# State of the services. `stopped` also disables them at boot; `present` installs them, and leaves running ones running. One of
# `started`, `stopped`, `restarted`, `present`, `absent`.
service_state: started

# Supervisor that runs the services; empty detects the host's. One of `systemd`, `supervisord`, `launchd`.
service_supervisor: ""

# Whether the role waits until the services are ready.
service_wait: true

## What the services need

# Packages to install, with the keys `names`, `sources` and `mask` of the module `packages`.
service_packages: {}

# Accounts, directories and files to create, as the arguments of the module `place` without `owner`. An entry may have `when`, and a
# file `template` instead of `content`.
service_place: {}

# Location of data that a service must not start without, as `data` of the module `services`.
service_data: {}

# SELinux types of the services' ports and directories, as `selinux` of the module `services`.
service_selinux: {}

# Sandbox options of a package's unit to turn off where the host cannot provide them, as `sandbox` of the module `services`.
service_sandbox: {}
