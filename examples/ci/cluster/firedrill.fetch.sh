# Unpacks firedrill into the folder $1. FILL IN the address of your copy of the release, which has its .sha256 file beside it.
address=""
# With the checksum here, the jobs also notice when both files at that address have been replaced.
checksum=""
set -eu
mkdir -p "$1"
cd "$1"
curl -fsSL --retry 3 -o release.tar.gz "${address:?write it into firedrill.fetch.sh}"
test -n "$checksum" || checksum=$(curl -fsSL --retry 3 "$address.sha256")
echo "${checksum%% *}  release.tar.gz" | sha256sum --check
tar -xzf release.tar.gz --strip-components=1
