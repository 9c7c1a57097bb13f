#!/bin/bash
# Uses a release as a team would, in roots that have neither Node nor a compiler. It needs root, mmdebstrap, busybox, Go and cc.
#
#   scripts/check/release.sh ARCHIVE COMMAND
#
# COMMAND is firedrill from the npm package of the same sources. Each must replay the bundles of the other.
# release-steps.sh has what the user does. The exit code is 77 where this machine cannot make the roots.
set -euo pipefail
archive=$(realpath "${1:?name the archive}") packaged=$(realpath -s "${2:?name the command of the npm package}")
cd "$(dirname "$0")/../.."
unshare --mount --pid --fork true && command -v mmdebstrap busybox >/dev/null || { echo 'skipped: it needs root, mmdebstrap and busybox'; exit 77; }
work=$(mktemp -d) && trap 'rm -rf "$work"' EXIT
given=$work/given
mkdir -p "$given/projects" && cp "$archive" "$archive.sha256" scripts/check/release-steps.sh "$given"
cp -r examples/ledger examples/log "$given/projects" && cp -r test/fixtures/without-node "$given/projects/c"
CGO_ENABLED=0 go -C "$given/projects/ledger" build -buildvcs=false -o bin/ ./cmd/...
cc -g -static -DSKIPS=8 -o "$given/projects/c/kv" test/fixtures/linux/c/kv.c
cc -static -o "$given/projects/c/adapter" test/fixtures/linux/c/kv-adapter.c

# as_user ROOT STEPS: in a chroot, Linux would refuse the namespaces of `confirm`.
as_user() {
  mkdir -p "$1"/{proc,dev,etc,old,tmp,home/user} && chmod 1777 "$1/tmp" && chown 1000:1000 "$1/home/user"
  echo 'user:x:1000:1000::/home/user:/bin/sh' >"$1/etc/passwd" && echo 'user:x:1000:' >"$1/etc/group"
  cp -r "$given" "$1/given" && chmod -R a+rX "$1/given"
  unshare --mount --pid --fork --kill-child bash -ec '
    mount --bind "$1" "$1" && cd "$1" && mount -t proc proc proc && mount --rbind /dev dev
    cp "$(command -v busybox)" busybox && pivot_root . old && /busybox umount -l /old
    /busybox env -i /busybox su - user -c "PATH=/usr/bin:/bin; sh /given/release-steps.sh $2"' as_user "$1" "$2"
}

# with_package PROJECT CODE WORD...
with_package() {
  local code=0
  (cd "$1" && "$packaged" "${@:3}") >"$work/out" 2>&1 || code=$?
  [ "$code" = "$2" ] || { cat "$work/out"; echo "the package's ${*:3} exits with $code, not $2"; exit 1; }
}

echo '== Debian'
mmdebstrap --quiet --variant=extract --aptopt='Acquire::Languages "none"' \
  --include=base-files,dash,coreutils,findutils,grep,sed,tar,gzip,iproute2 trixie "$work/debian"
as_user "$work/debian" debian

echo '== the package'
# Go reads /etc/localtime, which the roots lack. The pack has the files of the machine on which the ledger ran.
for each in ledger:post-expired:--pack log:no-fsync:--no-pack; do
  IFS=: read -r project bug files <<<"$each"
  BUG=$bug with_package "$work/debian/home/user/$project" 1 replay "$files" "$(cat "$work/debian/home/user/$project.bundle")"
  grep 'exactly reproduced' "$work/out" || { cat "$work/out"; echo "the bundle of $project is another run in the package"; exit 1; }
done
BUG=post-expired with_package "$given/projects/ledger" 1 fuzz --runs 4 --seed 1 --fail-fast --jobs 1 --reports "$given/ledger"
BUG=no-fsync with_package "$given/projects/log" 1 run torn-writes --seed 1 --jobs 1 --reports "$given/log"

echo '== the oldest glibc'
sysroot=$(node -e 'console.log((await import("./scripts/release/tools.mjs")).TOOLS)')/x86_64-conda-linux-gnu/sysroot
mkdir -p "$work/old/bin" && cp -r "$sysroot/lib64" "$work/old" && cp "$(command -v busybox)" "$work/old/bin"
for name in $(busybox --list | grep -vx busybox); do ln -s busybox "$work/old/bin/$name"; done
as_user "$work/old" oldest
echo 'The release has passed.'
