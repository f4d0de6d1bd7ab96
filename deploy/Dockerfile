# The image of one node: a jlink runtime, the C libraries it links to, and the fat jar. Nothing else, no shell either.
# From the root of a checkout, after Maven has built target/kvorum.jar:
#
#   docker build -f deploy/Dockerfile -t kvorum:dev .
#
# BASE_IMAGE supplies the runtime and the libraries. It needs a JDK 17 or newer, glibc, libstdc++, bash and the GNU tools.
# `deploy/build-image` makes a stand-in for it from a Linux host, and so needs no registry.
#
# The image carries no HEALTHCHECK: on Kubernetes deploy/chart probes over HTTP, with Docker run the
# jar's own `health` command as deploy/compose.yaml does.
ARG BASE_IMAGE=eclipse-temurin:17-jdk-noble
FROM ${BASE_IMAGE} AS files
WORKDIR /build
COPY deploy/image-files deploy/jvm.options target/*.jar ./
RUN ["bash", "image-files"]

FROM scratch AS base
COPY --from=files /build/image/rootfs/ /
COPY --from=files /build/image/app/ /app/
ENV PATH=/jre/bin \
    LC_CTYPE=C.UTF-8

# An archive of the node's classes, as deploy/class-archive makes one: it fits only this jar in this place and this JVM.
FROM base AS archive
COPY --from=files /build/image/training.options /
RUN ["java", "@/app/jvm.options", "-Xmx512m", "@/training.options"]

FROM base

ARG VERSION=dev
LABEL org.opencontainers.image.title="Kvorum" \
      org.opencontainers.image.description="A leaderless, durable, distributed key-value store" \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.version="${VERSION}"

COPY --from=archive /app/kvorum.jsa /app/kvorum.jsa
# A fresh named or anonymous volume takes its owner and mode from /data; a bind mount must be writable for the user by itself.
# COPY keeps the mode of a directory only when it copies its parent.
COPY --from=files --chown=65532:65532 /build/image/volumes/ /

USER 65532:65532
# No flags, which would beat what somebody sets by -e. Data go to ./data, which is the volume.
# On this address a node starts only with accounts, or with KVORUM_ACCESS_REFUSE_OPEN=false.
ENV KVORUM_HTTP_HOST=0.0.0.0
# By default glibc makes eight arenas for each processor, and each keeps the memory that RocksDB has freed in it.
ENV MALLOC_ARENA_MAX=4
WORKDIR /
VOLUME /data
EXPOSE 8080
STOPSIGNAL SIGTERM

# Exec form: the JVM is pid 1 and gets SIGTERM itself.
ENTRYPOINT ["java", "@/app/jvm.options", "@/app/archive.options", "-jar", "/app/kvorum.jar"]
CMD ["server"]
