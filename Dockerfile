# One image holds all of Quorate: the server, the command line, the operator.
#
#   docker build -t quorate .                        builds everything inside
#   docker build -t quorate --target prebuilt .      takes the programs of build/release/bin
#   deploy/plugin.sh --docker ~/.local/bin           writes the kubectl plugin for this machine (the target plugin)
#
# Programs that were compiled on Debian 12 need --build-arg BASE=docker.io/library/debian:bookworm-slim.
# Those from a newer GCC than Debian's need its libstdc++.so.6, libgcc_s.so.1 and libatomic.so.1 beside them.
# Before prebuilt, run deploy/linked-packages.sh >build/release/bin/quorate-linked, or scanners miss the static libraries.
# deploy/image.sh builds prebuilt with buildah, without a registry. Runs as 65532, with a read-only root file system.
ARG BASE=docker.io/library/debian:trixie-slim

# plugin: a container of this image prints the kubectl plugin for GOOS and GOARCH. Docker's legacy builder runs every stage
# before the one that it is asked for, so this one comes first, and does nothing without GOOS.
FROM ${BASE} AS plugin
ARG GOOS=""
ARG GOARCH=""
COPY . /src
RUN [ -z "$GOOS" ] || { /src/deploy/packages.sh download \
 && HOME=/tmp/home /src/deploy/plugin.sh /plugin && rm -rf /tmp/home; }
CMD ["sh", "-c", "cat /plugin/kubectl-quorate*"]

# runtime: the libraries that our programs load (object stores load libcurl), a user, and the programs' other names.
FROM ${BASE} AS runtime
RUN . /etc/os-release \
 && if [ "$VERSION_ID" = 12 ]; then set libc-ares2 libcctz2 libcurl4 libfmt9 libre2-9 libspdlog1.10 libssl3 libyaml-cpp0.7; \
    else set libcares2 libcctz2.4 libcurl4t64 libfmt10 libre2-11 libspdlog1.15 libssl3t64 libyaml-cpp0.8 tzdata-legacy; fi \
 && apt-get update -q \
 && apt-get install -q -y --no-install-recommends "$@" ca-certificates tzdata libbz2-1.0 libcpprest2.10 liblz4-1 \
      libnghttp2-14 libprometheus-cpp-core1.0 libpugixml1v5 libsnappy1v5 libstdc++6 libzstd1 \
 && rm -rf /var/lib/apt/lists/* /var/cache/apt/* /var/cache/debconf/*-old /var/log/* /usr/share/doc/* /usr/share/man/* \
      /usr/share/locale/* /usr/share/info/* /tmp/*
RUN echo 'quorate:x:65532:65532:Quorate:/nonexistent:/usr/sbin/nologin' >> /etc/passwd \
 && echo 'quorate:x:65532:' >> /etc/group \
 && install -d -o 65532 -g 0 -m 775 /var/lib/etcd \
 && ln -s quorate-server /usr/local/bin/etcd \
 && ln -s quoratectl /usr/local/bin/etcdctl \
 && ln -s quoratectl /usr/local/bin/etcdutl
# As in etcd's image, the default data directory is below this one. A new volume that is mounted here gets its owner.
WORKDIR /var/lib/etcd
EXPOSE 2379 2380
LABEL org.opencontainers.image.title=quorate \
      org.opencontainers.image.description="etcd-compatible server and its Kubernetes operator" \
      org.opencontainers.image.licenses=Apache-2.0
CMD ["/usr/local/bin/quorate-server"]

# context: copies the programs from BIN in the build context. For the legacy builder, it must not fail in a clean clone.
FROM ${BASE} AS context
ARG BIN=build/release/bin
COPY . /context
RUN mkdir /programs /packages /libraries && cd /context \
 && for library in "$BIN"/lib*.so.*; do [ ! -e "$library" ] || cp "$library" /libraries/; done \
 && if [ -e "$BIN/quorate-linked" ]; then cp "$BIN/quorate-linked" /packages/; fi \
 && if [ -e "$BIN/quorate-server" ]; then cp "$BIN/quorate-server" "$BIN/quoratectl" "$BIN/quorate-operator" /programs/; \
    else echo "$BIN has no programs, so the target prebuilt is not usable"; fi

# prebuilt: the image with those programs. A missing library is only a warning with the legacy builder, which sets no
# TARGETARCH: it also runs this stage on its way to the last one, which does not use these programs.
FROM runtime AS prebuilt
COPY --from=context /programs/ /usr/local/bin/
COPY --from=context /packages/ /var/lib/dpkg/status.d/
COPY --from=context /libraries/ /usr/local/lib/
ARG TARGETARCH
RUN [ -z "$(find /usr/local/lib -name 'lib*.so.*')" ] || ldconfig; \
    if ldd /usr/local/bin/quorate* 2>&1 | grep 'not found'; then \
      echo "for the target prebuilt, BASE must be the system that compiled the programs"; [ -z "$TARGETARCH" ]; fi
USER 65532:65532

# build: compiles in the image; only its results go on. By default, JOBS follows the CPUs and the memory.
FROM ${BASE} AS build
COPY deploy/packages.sh /src/deploy/packages.sh
COPY deploy/lib/requirements.sh /src/deploy/lib/
COPY foundation/cmake/QuorateMinimums.cmake /src/foundation/cmake/
RUN apt-get update -q && /src/deploy/packages.sh build
COPY . /src
ARG JOBS=""
RUN cd /src && cmake --preset release \
 && jobs=${JOBS:-$(ROOT=/src bash -c '. deploy/lib/build.sh && build_jobs')} && echo "compiling with $jobs jobs" \
 && cmake --build --preset release --parallel "$jobs" --target quorate-server quoratectl quorate-operator \
 && strip build/release/bin/quorate-server build/release/bin/quoratectl build/release/bin/quorate-operator \
 && deploy/linked-packages.sh build/release >build/release/bin/quorate-linked

FROM runtime
COPY --from=build /src/build/release/bin/quorate-linked /var/lib/dpkg/status.d/
COPY --from=build /src/build/release/bin/quorate-server /src/build/release/bin/quoratectl \
     /src/build/release/bin/quorate-operator /usr/local/bin/
USER 65532:65532
