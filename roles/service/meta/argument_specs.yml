argument_specs:
  main:
    short_description: Keep services running under systemd, supervisord or launchd
    description:
      - Describes services once and hands them to whichever supervisor the host has.
      - On a host without an init system they run under Rabbitry's own supervisord; let the host's boot command
        (a container's entrypoint, `[boot] command=` of WSL, a CI script) call /opt/rabbitry/libexec/supervisor-start.
    options:
      ## Services
      service_definitions:
        description: Services to run, in the order in which they start.
        type: list
        elements: dict
        default: []
        options:
          name:
            description: Name of the service, such as `stack-worker-default`.
            type: str
            required: true
          description:
            description: One line that describes the service.
            type: str
          command:
            description: The program's absolute path and its arguments. Nothing in them is expanded.
            type: list
            elements: str
          user:
            description: Unix account that runs the service.
            type: str
          group:
            description: Unix group; by default the account's own.
            type: str
          working_dir:
            description: Working directory; by default `/`.
            type: str
          environment:
            description: Environment variables. Every user can read them, so put no secrets here.
            type: dict
          environment_file:
            description: File with further variables, in the format of systemd's EnvironmentFile.
            type: str
          restart:
            description: When to restart a service that has exited; by default `always`.
            type: str
            choices: [always, on-failure, never]
          restart_delay:
            description: Seconds before a restart; by default 2.
            type: float
          stop_signal:
            description: Signal that stops the service; by default `TERM`.
            type: str
            choices: [TERM, INT, QUIT, HUP, USR1, USR2, KILL]
          stop_timeout:
            description: Seconds after which a stopping service is killed; by default 30.
            type: int
          open_files:
            description: Most open files; by default the host's limit.
            type: int
          memory_limit:
            description: Memory limit in bytes for all its processes together. Needs systemd or containers.
            type: int
          umask:
            description: Umask as quoted text, such as `"0027"`; by default the supervisor's.
            type: str
          after:
            description: Services that start before this one.
            type: list
            elements: str
          runtime_dirs:
            description: Directories in `/run/rabbitry` (on macOS `var/run/rabbitry` in Homebrew's prefix) to create for the account at each boot.
            type: list
            elements: str
          wait_for:
            description: Addresses, as `host:port`, that must accept connections before the service starts.
            type: list
            elements: str
          ready:
            description: Readiness check, by one of `tcp`, `http` and `file`; by default the process only has to run.
            type: dict
            options:
              tcp:
                description: Address, as `host:port`, that must accept connections.
                type: str
              http:
                description: URL that must answer with `status`.
                type: str
              status:
                description: Expected HTTP status; by default 200.
                type: int
              file:
                description: File that the service creates when ready. It is removed before each start.
                type: str
              domain:
                description: Host name to send with `http`, as a proxy would; `*` for the one that the release allows.
                type: str
              timeout:
                description: Seconds to wait for readiness; by default 60.
                type: float
          fresh:
            description: Seconds without a touch of `ready.file` after which the service counts as stalled; by default 30.
            type: int
          watch:
            description: Files, links and directories whose change restarts the service, besides `environment_file`.
            type: list
            elements: str
          tolerated:
            description: For files in `watch`, the SHA-256 of another content with which a running RabbitMQ or Redis needs no restart.
            type: dict
          log_files:
            description: The service's own log files, which are shown when it fails.
            type: list
            elements: str
          unit:
            description: A package's systemd unit, which gets only a drop-in. Other supervisors use `command`.
            type: str
          formula:
            description: Homebrew formula that `brew services` runs on macOS, with its own command, restarts and limits.
            type: str
          unit_options:
            description: >-
              Further lines of the systemd unit by section, as `{Service: [Nice=5]}`. Other supervisors ignore them.
            type: dict
          when:
            description: Whether the entry counts; by default true. With false it is as if the service were not listed.
            type: bool
      service_owner:
        description: Name for this set of services, by which a later run finds those that are no longer listed.
        type: str
        default: service
      service_prune:
        description: Whether the owner's services that are no longer listed are stopped and removed.
        type: bool
        default: true
      service_state:
        description: State of the services. `stopped` also disables them at boot; `present` installs them, and leaves running ones running.
        type: str
        choices: [started, stopped, restarted, present, absent]
        default: started
      service_supervisor:
        description: Supervisor that runs the services; empty detects the host's.
        type: str
        choices: ["", systemd, supervisord, launchd]
        default: ""
      service_wait:
        description: Whether the role waits until the services are ready.
        type: bool
        default: true

      ## What the services need
      service_packages:
        description: Packages to install, with the keys `names`, `sources` and `mask` of the module `packages`.
        type: dict
        default: {}
      service_place:
        description: >-
          Accounts, directories and files to create, as the arguments of the module `place` without `owner`. An entry may have
          `when`, and a file `template` instead of `content`.
        type: dict
        default: {}
      service_data:
        description: Location of data that a service must not start without, as `data` of the module `services`.
        type: dict
        default: {}
      service_selinux:
        description: SELinux types of the services' ports and directories, as `selinux` of the module `services`.
        type: dict
        default: {}
      service_sandbox:
        description: Sandbox options of a package's unit to turn off where the host cannot provide them, as `sandbox` of the module `services`.
        type: dict
        default: {}
