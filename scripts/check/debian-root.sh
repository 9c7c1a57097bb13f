#!/bin/sh
# Makes the root folder of Debian 13 from which test/programs/containers builds images. Name it in FIREDRILL_DEBIAN_ROOT.
# The packages are only extracted, which takes a fraction of the time of an installation.
set -e
root=${1:?usage: debian-root.sh FOLDER}
mmdebstrap --quiet --variant=extract --aptopt='Acquire::Languages "none"' \
  --include=base-files,bash,dash,coreutils,findutils,grep,sed,mawk,hostname,util-linux,libc-bin \
  --include=gosu,tini,etcd-server,etcd-client trixie "$root"
rm -rf "$root"/usr/share/doc "$root"/usr/share/man "$root"/usr/share/locale "$root"/usr/lib/*/gconv "$root"/var/cache/apt
