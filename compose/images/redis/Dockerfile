# Redis from Debian's package, for `./inv images`: what the official image of that name is to compose.yaml (the
# account, the directory /data, the commands on PATH), and nothing beyond.
ARG RABBITRY_BASE=debian:trixie-slim
FROM ${RABBITRY_BASE}
LABEL rabbitry.recipe="Debian's packages"
RUN groupadd --system --gid 999 redis \
 && useradd --system --uid 999 --gid redis --home-dir /data --shell /usr/sbin/nologin redis \
 && apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends redis-server \
 && rm -rf /var/lib/apt/lists/* \
 && install -d -o redis -g redis -m 0750 /data
WORKDIR /data
USER redis
CMD ["redis-server"]
