# What an ordinary user does with the release, in a root of release.sh. The argument is `debian` or `oldest`.
set -eu
fail() { echo "$*"; exit 1; }

# ends CODE COMMAND...: prints the command and its last line.
ends() {
  wanted=$1 code=0 && shift
  "$@" >~/out 2>&1 || code=$?
  [ "$code" = "$wanted" ] || fail "$(cat ~/out; echo "$* exits with $code, not $wanted")"
  ! grep -q 'npx ' ~/out || fail "$(grep 'npx ' ~/out; echo "$* speaks of npx")"
  echo "$code  $*  ->  $(tail -n 1 ~/out)"
}

first_bundle() { ls "$1"/runs/*.json | head -n 1; }

replays() {
  ends 1 env "BUG=$1" firedrill replay "${3:---no-pack}" "$2"
  grep 'exactly reproduced' ~/out || fail "$2 is another run here"
}

# The release's own binutils give the source lines.
search_in_c() {
  cd ~/c
  ends 1 firedrill fuzz --seeds 1 --jobs 1
  grep -m 1 'kv\.c:[0-9]' ~/out || fail 'the steps have no source line'
}

[ "$(id -u)" != 0 ] || fail 'this is root'
for name in node npm npx cc gcc clang; do ! command -v "$name" || fail "there is a $name"; done
cd && cp -r /given/projects/* .

began=$(date +%s)
(cd /given && sha256sum -c firedrill-*.sha256) && tar -xzf /given/firedrill-*.tar.gz
chmod -R a-w firedrill-linux-x64 && mkdir bin && ln -s ../firedrill-linux-x64/bin/firedrill bin && PATH=~/bin:$PATH
cd ~/ledger
ends 0 firedrill boot
times >~/times
echo "From the archive to a passed boot: $(($(date +%s) - began)) s, with $(tail -n 1 ~/times) of CPU time"

if [ "$1" = oldest ]; then
  replays post-expired "$(first_bundle /given/ledger)" --pack
  cd ~/log
  replays no-fsync "$(first_bundle /given/log)"
  search_in_c
  exit
fi

ends 0 firedrill init
ends 0 firedrill run quorum-loss clock-skew torn-writes disk-full --seed 1 --jobs 1
ends 1 env BUG=post-expired firedrill fuzz --runs 4 --seed 1 --fail-fast --jobs 1
bundle=$(first_bundle reports) && echo "$bundle" >~/ledger.bundle
replays post-expired "$bundle"
ends 0 env BUG=post-expired firedrill accept "$bundle" --reason 'a trial' --quick
rm firedrill.accepted.yaml
ends 0 firedrill report reports/campaigns.db --out reports/report.html
ends 0 firedrill gate --commit abc1234 --jobs 1

cd ~/log
ends 0 firedrill run quorum-loss clock-skew torn-writes disk-full --seed 1 --jobs 1
ends 1 env BUG=no-fsync firedrill run torn-writes --seed 1 --jobs 1
first_bundle reports >~/log.bundle

cd ~/ledger
ends 0 env BUG=post-expired firedrill corpus add "$bundle" --note 'a trial'
ends 0 firedrill corpus run --jobs 1

search_in_c
ends 1 firedrill confirm --runs 1 --controls 1
ends 0 firedrill boot --config real-node.mjs

of_npm=$(find ~/ledger ~/log ~/c -name 'package*.json' -o -name node_modules -o -name '.npm*')
[ -z "$of_npm" ] || fail "there are files of npm: $of_npm"
echo 'No project has a file of npm.'
