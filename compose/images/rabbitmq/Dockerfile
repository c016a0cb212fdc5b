# RabbitMQ from Debian's packages, for `./inv images`: what the official image of that name is to compose.yaml (the
# account, the paths, the commands on PATH), and nothing beyond.
ARG RABBITRY_BASE=debian:trixie-slim
FROM ${RABBITRY_BASE}
LABEL rabbitry.recipe="Debian's packages"
RUN groupadd --system --gid 999 rabbitmq \
 && useradd --system --uid 999 --gid rabbitmq --home-dir /var/lib/rabbitmq --shell /usr/sbin/nologin rabbitmq \
 && apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends rabbitmq-server \
 && rm -rf /var/lib/apt/lists/* /var/lib/rabbitmq/.erlang.cookie /var/lib/rabbitmq/mnesia
# Without Debian's wrappers, which want to become root or rabbitmq first.
ENV PATH=/usr/lib/rabbitmq/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin \
    HOME=/var/lib/rabbitmq LANG=C.UTF-8
USER rabbitmq
CMD ["rabbitmq-server"]
