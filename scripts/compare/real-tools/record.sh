#!/bin/bash
# Runs the commands of test/platform/host/recorded/NAME.txt with the real tools and writes what they print back into it;
# `options` writes src/platform/host/real-options.ts from their help. What must be installed: docs/internals/recipes-for-models.md.
#
#   sudo scripts/compare/real-tools/record.sh host|services|kubernetes|docker|aws|options
#
# All happens in namespaces of its own: a loopback device and no other, another host name, empty /run and /var.
set -eu
here=$(dirname "$(realpath "$0")")
if [ $$ != 1 ]; then
  exec env -i PATH="$PATH" LC_ALL=C.UTF-8 TZ=UTC HOME=/run/home \
    unshare --net --uts --pid --fork --kill-child --mount-proc "$here/record.sh" "$@"
fi
for folder in /run /var/log /var/lib /var/spool; do mount -t tmpfs none $folder; done
mkdir "$HOME" && cd "$HOME"
hostname node1
ip link set lo up
printf '127.0.0.1 localhost\n127.0.0.10 node1\n127.0.0.11 node2\n' >hosts
mount --bind hosts /etc/hosts
export AWS_EC2_METADATA_DISABLED=true
if [ "$1" = options ]; then exec node "$here/options.mjs"; fi

source "$here/scenes.sh"
"scene_$1" >&2
set +eu
transcript=$here/../../../test/platform/host/recorded/$1.txt
grep -E '^\$[=|~] ' "$transcript" | while IFS= read -r line; do
  printf '%s\n' "$line"
  (eval "${line:3}") </dev/null 2>&1
  echo "[exit $?]"
done | sed "s/$(uname -r)/6.1.0-42-cloud-amd64/" >recorded
cp recorded "$transcript"
