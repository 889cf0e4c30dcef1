# docker build -t rankmesh -f deploy/image/Dockerfile .
ARG JAVA_VERSION=25
FROM eclipse-temurin:${JAVA_VERSION}-jre
RUN --mount=type=bind,source=deploy/image,target=/image \
    --mount=type=bind,source=mesh-cli/target,target=/target \
    /image/build-rootfs /target/mesh-*.tar.gz

# `mesh system` stores its state in /var/lib/rankmesh/HOST_PORT. All containers of a mesh share /var/lib/rankmesh/keys.
ENV XDG_STATE_HOME=/var/lib
# The home directory stays writable if the root file system is not.
VOLUME /var/lib/rankmesh /home/mesh
WORKDIR /home/mesh
USER 10001:10001
ENTRYPOINT ["/usr/bin/tini", "--", "mesh"]
CMD ["--help"]
