#!/bin/sh
# Makes DIR/RELEASE, a copy of the product's example that runs this release and imports this clone of firedrill.
#   sh scripts/measure/reported-bugs/install.sh DIR etcd-3.5.1 nats-2.14.0 zookeeper-3.9.3
set -eu
root=$(cd "$(dirname "$0")/../../.." && pwd)
packages=$(realpath -m "${1:?name a folder, and then releases such as etcd-3.5.1}")
shift

install_etcd() {
  [ -f go.mod ] || go mod init release
  go get "go.etcd.io/etcd/server/v3@v$1"
  go build -o bin/etcd go.etcd.io/etcd/server/v3
}

install_nats() {
  GOBIN=$PWD/bin go install "github.com/nats-io/nats-server/v2@v$1"
  npm install
}

install_zookeeper() {
  sed -i -z -E "s|(<artifactId>zookeeper</artifactId>\s*<version>)[^<]+|\1$1|" pom.xml
  # Older releases bring a version of this API that does not find the example's logger.
  api='<groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>2.0.13</version>'
  sed -i "s|</dependencies>|<dependency>$api</dependency>&|" pom.xml
  ZOOKEEPER_JARS='' sh -e build.sh
}

for release; do
  product=${release%-*}
  mkdir -p "$packages/$release/node_modules"
  cd "$packages/$release"
  cp -r "$root/examples/$product/." .
  [ -f package.json ] || echo '{ "type": "module" }' >package.json
  rm -f node_modules/firedrill
  "install_$product" "${release##*-}"
  ln -s "$root" node_modules/firedrill
done
