---
__redis_packages:
  - redis-server
# It would start with the package's own configuration, without a password.
__redis_masked_units:
  - redis-server.service
__redis_user: redis
__redis_group: redis
__redis_default_data_dir: /var/lib/redis
__redis_config_dir: /etc/redis
__redis_config_file: /etc/redis/redis.conf
__redis_unit: redis-server.service
__redis_server: /usr/bin/redis-server
# What Debian's unit asks for and a container may be unable to give, the dearest first,
# and the value that does without.
__redis_sandbox:
  PrivateUsers: "yes"
  ProtectProc: invisible
  PrivateDevices: "yes"
  ProtectKernelTunables: "yes"
  ProtectKernelModules: "yes"
  ProtectKernelLogs: "yes"
  ProtectClock: "yes"
  ProtectHostname: "yes"
  RestrictSUIDSGID: "yes"
  RestrictNamespaces: "yes"
  RestrictRealtime: "yes"
  LockPersonality: "yes"
  MemoryDenyWriteExecute: "yes"
  RestrictAddressFamilies: AF_INET AF_INET6 AF_UNIX
  SystemCallArchitectures: native
  SystemCallFilter: "@system-service"
__redis_sandbox_relaxed:
  PrivateUsers: "no"
  ProtectProc: default
  PrivateDevices: "no"
  ProtectKernelTunables: "no"
  ProtectKernelModules: "no"
  ProtectKernelLogs: "no"
  ProtectClock: "no"
  ProtectHostname: "no"
  RestrictSUIDSGID: "no"
  RestrictNamespaces: "no"
  RestrictRealtime: "no"
  LockPersonality: "no"
  MemoryDenyWriteExecute: "no"
  RestrictAddressFamilies: ""
  SystemCallArchitectures: ""
  SystemCallFilter: ""
