# The stack in containers. RabbitMQ and Redis stand here; the application's programs are in programs.yaml, which
# `./inv up --on compose` writes from the descriptions that systemd's units are made of, beside the configuration
# files that are mounted below (by the roles' own templates) and the values of ${…} (compose/.env, see .env.example).
# Without Rabbitry's commands: docker compose -f compose/compose.yaml up
name: ${RABBITRY_PROJECT:?its values are not written yet, run once ./inv describe --on compose}

include:
  - path: ${RABBITRY_DIR}/programs.yaml

x-service: &service
  init: true
  restart: unless-stopped
  # Files that are mounted are this group's to read, and nobody else's.
  group_add: ["${RABBITRY_GID}"]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  logging:
    driver: json-file
    options: {max-size: 10m, max-file: "3"}
  deploy:
    resources:
      limits: {memory: "${RABBITRY_MEMORY}", pids: 1024}

x-broker: &broker
  <<: *service
  # The default is the image of a stack whose .env names none yet.
  image: ${RABBITRY_RABBITMQ_IMAGE:-rabbitmq:4.2.9-management}
  user: rabbitmq
  # Erlang takes the cookie from a file that nobody but its account may read.
  command: [/usr/local/lib/rabbitry/rabbitmq-start, rabbitmq-server]
  # The monitoring user logs in and the node says that it takes messages: no alarm, every virtual host there.
  healthcheck:
    test: [CMD, /usr/local/lib/rabbitry/rabbitmq, "${RABBITRY_AMQP_PORT}", "${RABBITRY_MANAGEMENT_PORT}", "${RABBITRY_MONITOR_USER}"]
    interval: 5s
    timeout: 5s
    retries: 6
    # A node of a cluster waits for the others before it takes anything.
    start_period: 2m
  # Queues are handed over and written down.
  stop_grace_period: 2m
  ulimits:
    nofile: ${RABBITRY_OPEN_FILES}
  labels:
    # RabbitMQ reads its configuration only at its start. A new checksum here makes Compose replace the container.
    rabbitry.configuration: ${RABBITRY_RABBITMQ_DIGEST}

services:
  rabbitmq-server:
    <<: *broker
    hostname: rabbitmq-server
    ports:
      - "${RABBITRY_BIND}:${RABBITRY_AMQP_PORT}:${RABBITRY_AMQP_PORT}"
      - "${RABBITRY_BIND}:${RABBITRY_MANAGEMENT_PORT}:${RABBITRY_MANAGEMENT_PORT}"
    volumes:
      - rabbitmq-data:/var/lib/rabbitmq
      - &configuration ${RABBITRY_DIR}/files/rabbitmq-server/etc/rabbitmq:/etc/rabbitmq:ro
      - &secrets ${RABBITRY_DIR}/files/rabbitmq-server/run/secrets:/run/secrets:ro
      - &programs ${RABBITRY_DIR}/health:/usr/local/lib/rabbitry:ro

  # Two more of a cluster, where stack_broker_nodes is 3; the application's programs know all of them.
  rabbitmq-server-2:
    <<: *broker
    profiles: [cluster]
    hostname: rabbitmq-server-2
    environment: {RABBITMQ_NODENAME: rabbit@rabbitmq-server-2}
    volumes: [rabbitmq-2-data:/var/lib/rabbitmq, *configuration, *secrets, *programs]

  rabbitmq-server-3:
    <<: *broker
    profiles: [cluster]
    hostname: rabbitmq-server-3
    environment: {RABBITMQ_NODENAME: rabbit@rabbitmq-server-3}
    volumes: [rabbitmq-3-data:/var/lib/rabbitmq, *configuration, *secrets, *programs]

  redis-server:
    <<: *service
    image: ${RABBITRY_REDIS_IMAGE:-redis:8.2.13}
    user: redis
    command: [redis-server, /etc/redis/redis.conf]
    ports:
      - "${RABBITRY_BIND}:${RABBITRY_REDIS_PORT}:${RABBITRY_REDIS_PORT}"
    volumes:
      - redis-data:/data
      - ${RABBITRY_DIR}/files/redis-server/etc/redis:/etc/redis:ro
      - ${RABBITRY_DIR}/files/redis-server/run/secrets:/run/secrets:ro
      - ${RABBITRY_DIR}/health:/usr/local/lib/rabbitry:ro
    # It takes a write: a full memory or disk is no health.
    healthcheck:
      test: [CMD, /usr/local/lib/rabbitry/redis, "${RABBITRY_REDIS_PORT}"]
      interval: 5s
      timeout: 5s
      retries: 6
      start_period: 60s
    # Long enough to write the data to disk.
    stop_grace_period: 5m
    ulimits:
      nofile: ${RABBITRY_OPEN_FILES}
    labels:
      rabbitry.configuration: ${RABBITRY_REDIS_DIGEST}

volumes:
  rabbitmq-data:
  rabbitmq-2-data:
  rabbitmq-3-data:
  redis-data:
