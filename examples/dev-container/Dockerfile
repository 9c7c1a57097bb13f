# All that firedrill needs to replay and debug failures of x86-64 programs, on Arm or on x86-64. It needs no special rights.
# docs/guides/emulation.md explains it. This file has not been built: only the names of its Debian packages were checked.

# Use the version of Node that your CI uses, because the hash of a run can depend on it.
ARG NODE_VERSION=26.15.1
FROM node:${NODE_VERSION}-trixie

# The libraries of x86-64 are for your programs, which the cross compilers link dynamically.
RUN dpkg --add-architecture amd64 \
 && apt-get update \
 && apt-get install -y --no-install-recommends \
      qemu-system-x86 gdb gdb-multiarch \
      gcc-x86-64-linux-gnu g++-x86-64-linux-gnu binutils-x86-64-linux-gnu libc6-dev-amd64-cross \
      libc6:amd64 libstdc++6:amd64

# The kernel is only unpacked. QEMU boots it, and the container does not.
ENV FIREDRILL_KERNEL=/opt/kernel
RUN cd /tmp \
 && apt-get download $(apt-cache depends linux-image-cloud-amd64:amd64 | awk '/Depends/ { print $2; exit }') \
 && dpkg -x linux-image-*.deb "$FIREDRILL_KERNEL" \
 && rm linux-image-*.deb

# For a system in Go. `go build` makes binaries for x86-64.
COPY --from=golang:1.27-trixie /usr/local/go /usr/local/go
ENV PATH=/usr/local/go/bin:$PATH GOARCH=amd64

# For a system in Rust. Build it with `cargo build --target x86_64-unknown-linux-gnu`.
COPY --from=rust:1-trixie --chown=node /usr/local/cargo /usr/local/cargo
COPY --from=rust:1-trixie --chown=node /usr/local/rustup /usr/local/rustup
ENV PATH=/usr/local/cargo/bin:$PATH CARGO_HOME=/usr/local/cargo RUSTUP_HOME=/usr/local/rustup \
    CARGO_TARGET_X86_64_UNKNOWN_LINUX_GNU_LINKER=x86_64-linux-gnu-gcc

USER node
RUN rustup target add x86_64-unknown-linux-gnu
