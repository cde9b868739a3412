# The image of the operator and of the proxies: one program, `rehome`, with the Node that runs it and the libraries of that Node.
# It has no shell and no package manager. scripts/release names the base by digest.
ARG BASE=node:24-slim

FROM --platform=$BUILDPLATFORM ${BASE} AS program
WORKDIR /build
COPY package.json package-lock.json .npmrc ./
# Without scripts: the package `node` would fetch a second Node, and the base image has one.
RUN npm ci --include=dev --ignore-scripts
COPY bin/rehome bin/
COPY scripts/bundle.mjs scripts/bundle-program.mjs scripts/
COPY tsconfig.json ./
COPY src src
COPY workbench workbench
RUN node scripts/bundle.mjs /app
COPY LICENSE /app/
RUN chmod -R go=u,go-w /app

FROM ${BASE} AS base

# Programs of the platform that builds copy files of the platform that the image is for, so the build needs no emulation.
FROM --platform=$BUILDPLATFORM ${BASE} AS system
# Debian's /lib and /lib64 are links. Scanners of images know the Debian packages by their entries in status.d.
RUN --mount=from=base,target=/base cd /base \
 && mkdir -p /system/usr/lib /system/usr/lib64 /system/var/lib/dpkg/status.d \
 && install -d -m 1777 /system/tmp \
 && cp --no-dereference lib* /system \
 && for package in coreutils libc6 libgcc-s1 libstdc++6; do \
      dpkg-query --admindir=var/lib/dpkg --status "$package" >"/system/var/lib/dpkg/status.d/$package" \
      && cp --parents --dereference "usr/share/doc/$package/copyright" /system \
      && dpkg-query --admindir=var/lib/dpkg --listfiles "$package" | sed -En 's,^/(.*\.so\.[0-9.]+)$,\1,p' >>/libraries || exit 1; \
    done \
 && cp --parents --no-dereference $(cat /libraries) /system \
 && cp --parents --dereference usr/local/bin/node usr/bin/env $(find usr/local -maxdepth 1 -name LICENSE) \
      etc/os-release etc/passwd etc/group etc/nsswitch.conf /system \
 && ln -s /app/bin/rehome /system/usr/local/bin/rehome

FROM scratch
ARG VERSION=0.10.0
ARG REVISION=
LABEL org.opencontainers.image.title="rehome" \
      org.opencontainers.image.description="Keeps live SIP calls alive when the server carrying them dies, is drained or is upgraded" \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.version="${VERSION}" \
      org.opencontainers.image.revision="${REVISION}"
ENV NODE_ENV=production PATH=/usr/local/bin:/usr/bin
COPY --from=system /system /
COPY --from=program /app /app
# A number, so that `runAsNonRoot` can be checked.
USER 1000:1000
WORKDIR /app
EXPOSE 5060/udp 5060/tcp 7946/tcp 7946/udp 7947/tcp 9090/tcp
# SIGTERM hands the calls over; pods have a grace period that is long enough for it.
STOPSIGNAL SIGTERM
ENTRYPOINT ["rehome"]
CMD ["--help"]
