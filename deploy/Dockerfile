# The image of one node: a jlink runtime, the C libraries it links to, and the fat jar. Nothing else, no shell either.
# `deploy/build-image` gathers the build context (deploy/build/image); no registry is asked for anything.
#
# The image carries no HEALTHCHECK: on Kubernetes deploy/chart probes over HTTP, with Docker run the
# jar's own `health` command as deploy/compose.yaml does.
FROM scratch AS base
COPY rootfs/ /
COPY app/ /app/
ENV PATH=/jre/bin \
    LC_CTYPE=C.UTF-8

# An archive of the node's classes, as deploy/class-archive makes one: it fits only this jar in this place and this JVM.
FROM base AS archive
COPY training.options /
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
COPY --chown=65532:65532 volumes/ /

USER 65532:65532
# No flags, which would beat what somebody sets by -e. Data go to ./data, which is the volume.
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
