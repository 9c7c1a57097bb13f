# Installs the programs that the parts need. What does not come from Debian is kept here for the next run.
tools=${XDG_CACHE_HOME:-$HOME/.cache}/firedrill-ci

# A package that cannot be installed is reported here, and the tests that need it then say what is missing.
from_debian() {
  local missing=()
  need() { "${@:2}" >/dev/null || missing+=("$1"); }
  need gcc command -v cc
  need libc6-dev test -e /usr/include/dlfcn.h
  need binutils command -v addr2line
  need g++ command -v c++
  need procps command -v ps
  need iproute2 command -v ip
  need e2fsprogs test -e /usr/sbin/mkfs.ext4
  need tmux command -v tmux
  need python3 test -e /usr/bin/python3
  need gdb command -v gdb
  need openssl command -v openssl
  need libsqlite3-dev test -e /usr/include/sqlite3.h
  need liburing-dev test -e /usr/include/liburing.h
  need fio command -v fio
  need liblmdb-dev test -e /usr/include/lmdb.h
  ! is_whole || need librocksdb-dev test -e /usr/include/rocksdb/c.h
  need postgresql compgen -G '/usr/lib/postgresql/1[5-8]/bin/postgres'
  need redis-server command -v redis-server
  ! is_whole || need redis-sentinel command -v redis-sentinel
  need mmdebstrap command -v mmdebstrap
  need busybox-static command -v busybox
  need musl-tools command -v musl-gcc
  ! is_whole || need skopeo command -v skopeo
  ! is_whole || need umoci command -v umoci
  need etcd-server command -v etcd
  need etcd-client command -v etcdctl
  need nats-server command -v nats-server
  need zookeeper test -e /usr/share/zookeeper/bin/zkServer.sh
  need chromium-headless-shell command -v chromium-headless-shell
  [ "${#missing[@]}" -gt 0 ] || return 0
  if ! command -v apt-get >/dev/null || [ "$(id -u)" -ne 0 ]; then
    printf -- '-- not installed, because that needs root on Debian: %s\n' "${missing[*]}"
  elif { timeout --foreground 120 apt-get -qq update && DEBIAN_FRONTEND=noninteractive timeout --foreground 900 apt-get -qq install -y \
    --no-install-recommends "${missing[@]}"; } >"$logs/apt.log" 2>&1; then
    printf -- '-- installed from Debian: %s\n' "${missing[*]}"
  else
    printf -- '-- not installed, because apt-get failed: %s\n%s\n' "${missing[*]}" "$(tail -n 3 "$logs/apt.log")"
  fi
}

# kept VARIABLE NAME COMMAND...: unless the variable is set, sets it to a path in $tools. The command gets that path, and
# runs only if it has not succeeded before. Parts run side by side, hence the lock.
kept() {
  local variable=$1 path=$tools/$2
  [ -z "${!variable:-}" ] || return 0
  mkdir -p "$tools"
  (
    flock 9
    [ -e "$path.done" ] && [ -e "$path" ] && exit
    rm -rf "$path" && "${@:3}" "$path" && touch "$path.done"
  ) 9>"$path.lock" && export "$variable=$path"
}

conda_forge() {
  command -v micromamba >/dev/null && timeout --foreground 600 micromamba create -q -y -p "$2" -c conda-forge "$1" && return
  printf -- '-- not installed, because micromamba is missing or has failed: %s\n' "$1"
  return 1
}

# Debian has none of these, so their tests skip without them.
from_conda_forge() {
  command -v mongod >/dev/null || kept FIREDRILL_MONGODB mongodb conda_forge mongodb
  # A mysqld in PATH is often MariaDB.
  kept FIREDRILL_MYSQL mysql-server conda_forge mysql-server
  kept FIREDRILL_OLD_ETCD etcd-3.4.16 conda_forge etcd=3.4.16
  return 0
}

unpack_kernel() (
  cd "$work" && timeout --foreground 300 apt-get -qq download "$(apt-cache depends linux-image-cloud-amd64 | awk '/Depends/ { print $2; exit }')" &&
    dpkg -x linux-image-*.deb "$1" && rm linux-image-*.deb
)

install_qemu() {
  [ "$(id -u)" -eq 0 ] && timeout --foreground 120 apt-get -qq update &&
    DEBIAN_FRONTEND=noninteractive timeout --foreground 600 apt-get -qq install -y --no-install-recommends qemu-system-x86
}

# These are fetched by themselves, so that their failure costs no other package. The emulator's tests skip without them.
for_emulator() {
  { command -v qemu-system-x86_64 || install_qemu; } >"$logs/emulator.log" 2>&1 &&
    kept FIREDRILL_KERNEL kernel unpack_kernel >>"$logs/emulator.log" 2>&1 ||
    printf -- '-- not installed, so the tests of the emulator skip: QEMU or its kernel\n%s\n' "$(tail -n 3 "$logs/emulator.log")"
}

# A name that changes with these files, so that what is kept follows them.
by_content() { echo "$1-$(cat "${@:2}" | cksum | cut -d ' ' -f 1)"; }

fetch_jacoco() {
  local jar
  for jar in agent:0.8.16:jar:runtime cli:0.8.16:jar:nodeps; do
    mvn -q dependency:copy "-Dartifact=org.jacoco:org.jacoco.$jar" "-DoutputDirectory=$1" || return 1
  done
}

fetch_jars() { mvn -q -f "examples/$1" dependency:copy-dependencies "-DoutputDirectory=$2"; }
build_etcd() { go -C examples/etcd-client build -o "$1/" ./... tool; }
build_nats() { GOBIN=$work go install github.com/nats-io/nats-server/v2@v2.15.3 && mv "$work/nats-server" "$1"; }

# What the tests need beside packages. They build the examples without the network.
test_inputs() {
  local script=scripts/check/debian-root.sh
  (cd examples/rust-log && cargo fetch --locked) || return 1
  kept FIREDRILL_DEBIAN_ROOT "$(by_content debian "$script")" sh "$script" || return 1
  is_whole || return 0
  # Prisma is too large to be a dependency.
  script=scripts/check/install-prisma.mjs
  (cd examples/go-store && go mod download) &&
    (cd examples/s3-log && go mod download) &&
    kept FIREDRILL_PRISMA "$(by_content prisma "$script")" node "$script" &&
    kept FIREDRILL_JACOCO jacoco-0.8.16 fetch_jacoco &&
    kept ETCD_CLIENT_BIN "$(by_content etcd-client $(git ls-files examples/etcd-client))" build_etcd &&
    kept NATS_SERVER nats-2.15.3 build_nats &&
    kept ZOOKEEPER_JARS "$(by_content zookeeper examples/zookeeper/pom.xml)" fetch_jars zookeeper &&
    kept KAFKA_JARS "$(by_content kafka examples/kafka/pom.xml)" fetch_jars kafka
}
