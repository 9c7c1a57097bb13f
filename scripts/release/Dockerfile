# An image of the release, with QEMU for machines on which firedrill cannot trace. docs/reference/installation.md explains it.
#
#   npm run release && docker build --platform linux/amd64 -t firedrill -f scripts/release/Dockerfile reports/release
FROM debian:trixie-slim

# The kernel is only unpacked. QEMU boots it, and the container does not.
ENV FIREDRILL_KERNEL=/opt/kernel
RUN apt-get update \
 && apt-get install -y --no-install-recommends qemu-system-x86 gdb git iproute2 \
 && cd /tmp \
 && apt-get download "$(apt-cache depends linux-image-cloud-amd64 | awk '/Depends/ { print $2; exit }')" \
 && dpkg -x linux-image-*.deb "$FIREDRILL_KERNEL" \
 && rm -rf linux-image-*.deb /var/lib/apt/lists/*

ADD firedrill-*-linux-x64.tar.gz /opt/
RUN ln -s /opt/firedrill-linux-x64/bin/firedrill /usr/local/bin/ && useradd --create-home user
USER user
WORKDIR /project
CMD ["bash"]
