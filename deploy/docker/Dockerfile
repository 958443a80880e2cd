# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
#
# An image with one agent. docs/containers.md explains how to use it. In the source tree:
#   docker build --tag rollcall --file deploy/docker/Dockerfile .

FROM debian:bookworm-slim AS system
RUN apt-get update \
 && apt-get install --yes --no-install-recommends ca-certificates libngtcp2-crypto-gnutls2 libsodium23 libssl3 \
 && rm -rf /var/lib/apt/lists/*

FROM debian:bookworm-slim AS program
WORKDIR /src
# By itself, so that a change of the source installs nothing again.
# With micromamba, scripts/setup fetches GCC 16 and CMake 4.4, which Debian lacks.
COPY --from=docker.io/mambaorg/micromamba:2 /bin/micromamba /usr/local/bin/
COPY scripts/conda_tools scripts/lib.sh scripts/packages.txt scripts/setup scripts/toolchain scripts/
RUN apt-get update \
 && apt-get install --yes --no-install-recommends ca-certificates \
 && scripts/setup --build \
 && rm -rf /var/lib/apt/lists/*
COPY . .
# For `rollcall --version`, because .git is not copied.
ARG COMMIT=unknown
RUN bash -c '. scripts/lib.sh && cmake --preset release -DROLLCALL_COMMIT="$COMMIT" \
             && compile release --target rollcall' \
 && install -D --strip build/release/rollcall /out/rollcall

FROM system AS rollcall
# A number, so that Kubernetes can see that it is not root. The owner of the directory becomes the owner of
# a new volume.
RUN install -d -m 700 -o 7420 -g 7420 /var/lib/rollcall
COPY --from=program /out/rollcall /usr/local/bin/rollcall
USER 7420:7420
ENV ROLLCALL_DATA_DIR=/var/lib/rollcall
EXPOSE 7420/tcp 7420/udp 7480/tcp
# Whether the agent answers, not whether the cluster can decide: a new container would not mend that.
HEALTHCHECK --interval=10s --timeout=5s --start-period=10s CMD ["rollcall", "health"]
ENTRYPOINT ["rollcall"]
CMD ["agent"]
