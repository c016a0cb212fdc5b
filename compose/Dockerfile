# What the programs of an application run in: workers, beat and Flower. It is built from a directory that
# `./inv up --on compose` writes, where these values are those of one application.
ARG RABBITRY_BASE=debian:trixie-slim
ARG RABBITRY_HOME=/opt/rabbitry
ARG RABBITRY_ACCOUNT=celery
ARG RABBITRY_STATE="/var/lib/rabbitry/beat /var/lib/rabbitry/flower"
# Of the system, for the application.
ARG RABBITRY_PACKAGES=""
# The stack's name marks the layers that have a password, which `up` deletes after the build. Under BuildKit
# there are none: module_utils/containers/build_secrets.py turns each COPY of such a file into a secret mount.
ARG RABBITRY_PROJECT=""
ARG RABBITRY_PROJECT_WITH_LOGIN=""

FROM ${RABBITRY_BASE} AS build
LABEL rabbitry.recipe=compose/Dockerfile
ARG RABBITRY_PACKAGES
RUN apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends ca-certificates python3-venv $RABBITRY_PACKAGES
# Those that the machine trusts beyond the public authorities; for this stage only.
COPY certificates/ /usr/local/share/ca-certificates/
RUN update-ca-certificates
ARG RABBITRY_HOME
ENV PIP_DISABLE_PIP_VERSION_CHECK=1 PIP_CERT=/etc/ssl/certs/ca-certificates.crt PYTHONPATH=/build
WORKDIR /build
# An index may have a login in it. It is in no argument, and in nothing of the image that runs.
ARG RABBITRY_PROJECT_WITH_LOGIN
LABEL rabbitry.private=$RABBITRY_PROJECT_WITH_LOGIN
COPY index.txt mirror.txt /build/
COPY uv.txt ./
RUN index=$(cat index.txt) && python3 -m venv uv \
 && ${index:+env PIP_INDEX_URL="$index"} uv/bin/pip install -qq --require-hashes --only-binary :all: -r uv.txt
COPY ansible_collections/ ansible_collections/
COPY package/ package/
COPY fill.py environment.json ./
RUN python3 fill.py /build/uv/bin/uv "$RABBITRY_HOME"

FROM ${RABBITRY_BASE} AS system
LABEL rabbitry.recipe=compose/Dockerfile
ARG RABBITRY_PACKAGES
RUN apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends python3 $RABBITRY_PACKAGES \
 && rm -rf /var/lib/apt/lists/*
ARG RABBITRY_HOME
ARG RABBITRY_ACCOUNT
ARG RABBITRY_STATE
RUN groupadd --gid 10001 "$RABBITRY_ACCOUNT" \
 && useradd --uid 10001 --gid 10001 --home-dir "$RABBITRY_HOME" --no-create-home \
    --shell /usr/sbin/nologin "$RABBITRY_ACCOUNT" \
 && for path in $RABBITRY_STATE; do install -d -o 10001 -g 10001 -m 0750 "$path"; done
COPY --from=build ${RABBITRY_HOME} ${RABBITRY_HOME}
COPY files/ /
RUN "$RABBITRY_HOME/venv/bin/python" -m compileall -q "$RABBITRY_HOME/lib"

# Links, build commands and static files need the application's variables, which stay in this stage.
FROM system AS release
ARG RABBITRY_HOME
ARG RABBITRY_PROJECT
LABEL rabbitry.private=$RABBITRY_PROJECT
COPY private/ /
COPY release.json private.sha256 /build/
COPY application/ ${RABBITRY_HOME}/current/
RUN python3 -I "$RABBITRY_HOME/release.py" build /build/release.json

FROM system
ARG RABBITRY_HOME
ARG RABBITRY_ACCOUNT
COPY --from=release ${RABBITRY_HOME}/shipped ${RABBITRY_HOME}/shipped
COPY --from=release ${RABBITRY_HOME}/current ${RABBITRY_HOME}/current
WORKDIR ${RABBITRY_HOME}/current
USER ${RABBITRY_ACCOUNT}
