# The parts of .ci/run. The part NAME is the function part_NAME, and NAME:ARGUMENT gives it an argument.

# The tests and the whole sweeps are cut so that a part should end within 15 minutes on two cores. Each shard loads and warms up
# the simulator again, so there are no more than that needs.
if is_whole; then TEST_SHARDS=16; else TEST_SHARDS=2; fi
SCENARIO_SHARDS=4
PAIR_SEEDS=(1..40 41..80 81..120 121..160 161..200)
STORAGE_TEST=test/programs/linux/servers/storage.test.ts
STORAGE_GROUPS=(WAL journal LMDB RocksDB bbolt)
BUGS_TEST=test/programs/linux/buggy-store.test.ts
VERDICTS_TEST=test/commands/no-wrong-pass.test.ts
VERDICT_COMMANDS=(fuzz explore gate retest)
STEPS_TEST=test/programs/linux/true-steps.test.ts
STEP_INITIALS=(a-g h-q r-s t-z)

numbered() { seq -f "$1:%g" "$2"; }

# These run one after the other, because each keeps all cores busy.
wide_parts() {
  echo bare
  numbered tests "$TEST_SHARDS"
  is_whole || echo end-to-end
}

# These run side by side. The longest come first.
narrow_parts() {
  if is_whole; then
    printf 'pairs:%s\n' "${PAIR_SEEDS[@]}"
    printf 'storage:%s\n' logs "${STORAGE_GROUPS[@]}"
    printf 'steps:%s\n' "${STEP_INITIALS[@]}"
    printf 'verdicts:%s\n' run "${VERDICT_COMMANDS[@]}"
    printf '%s\n' release edits emulated
    node scripts/check/examples.mjs --list | sed 's/^/example:/'
    basename -s .md docs/guides/*.md | sed 's/^/guides:/'
    for each in controls without-faults without-resolve; do numbered "$each" "$SCENARIO_SHARDS"; done
  fi
  printf '%s\n' start etcd machines runbooks orders
  is_whole || printf '%s\n' guides controls without-faults without-resolve
  printf '%s\n' types unused lint c-warnings
}

# The README's command, as on a machine that has nothing else.
part_bare() { FIREDRILL_SWEEPS= PATH=$system_path scripts/check/bare.sh npm cit; }

part_tests() {
  test_inputs || return 1
  if is_whole; then
    vitest run "--shard=$1/$TEST_SHARDS" --exclude={"$STORAGE_TEST","$BUGS_TEST","$VERDICTS_TEST","$STEPS_TEST"}
  else
    local files
    files=$(node scripts/check/remaining-tests.mjs "$logs/bare.jsonl") && vitest run "--shard=$1/$TEST_SHARDS" $files
  fi
}

part_end-to-end() { vitest run --tags-filter end-to-end $(grep -rlF "['end-to-end']" test); }

part_pairs() { FIREDRILL_PAIR_SEEDS=$1 vitest run "$BUGS_TEST" -t 'fail for another one'; }
part_edits() { vitest run "$BUGS_TEST" -t '^(?!.*fail for another one)'; }

# `logs` has every test that the other groups lack.
part_storage() {
  local IFS='|' pattern=$1
  [ "$1" != logs ] || pattern="^(?!.*(${STORAGE_GROUPS[*]}))"
  vitest run "$STORAGE_TEST" -t "$pattern"
}

# The regressions of both benchmarks whose names begin with these letters.
part_steps() { vitest run "$STEPS_TEST" -t "with [$1]"; }

# `run` also has the tests that are no cell of one command.
part_verdicts() {
  local IFS='|' pattern="cells\\W+$1\\W"
  [ "$1" != run ] || pattern="^(?!.*cells\\W+(${VERDICT_COMMANDS[*]})\\W)"
  vitest run "$VERDICTS_TEST" -t "$pattern"
}

# Tests of traced programs, again in QEMU. Those that are left out need the real processor.
part_emulated() {
  FIREDRILL_EMULATE=1 vitest run --maxWorkers=1 test/programs/linux/{machine,spinning,copies,facilities,debug/gdb}.test.ts -t '^(?!.*tied to its machine)'
}

part_example() { test_inputs && node scripts/check/examples.mjs "$1"; }
part_guides() { packed && { [ "$1" != your-binary ] || released; } && node scripts/check/guides.mjs ${1:+"docs/guides/$1.md"}; }
part_machines() { node scripts/compare/machines.mjs --stores c,go,jvm; }
part_start() { npm start --silent; }
part_lint() { npm run --silent lint; }
part_types() { npm run --silent typecheck; }
part_unused() { npm run --silent unused; }

part_c-warnings() {
  local folder
  for folder in src/programs/servers/*/preload src/programs/linux/native; do
    cc -std=gnu23 -O2 -Wall -Wextra -Werror -U_FORTIFY_SOURCE -shared -fPIC -o "$work/preload.so" "$folder"/*.c -ldl || return 1
  done
}

# on_scenarios SHARD COMMAND...: runs it with the ids of a fixed sample of the scenarios, or of one shard of all.
on_scenarios() {
  local ids
  ids=$(node scripts/check/scenario-sample.mjs) || return 1
  [ -z "$1" ] || ids=$(sed -n "$1~${SCENARIO_SHARDS}p" <<<"$ids")
  "${@:2}" $ids
}

# The classes that npm start prints are stored. They must still be what the controls show.
part_controls() { on_scenarios "$1" node scripts/generate/controls.mjs --check; }
# R17: without its faults a scenario proves nothing, without its repair it fails.
part_without-faults() { on_scenarios "$1" npm start --silent -- --jobs 1 --without faults; }
part_without-resolve() { on_scenarios "$1" npm start --silent -- --jobs 1 --without resolve; }

pack_into() { mkdir "$1" && npm pack --silent --ignore-scripts --pack-destination "$1"; }

packed() {
  local folder=
  tools=$work kept folder package pack_into && export FIREDRILL_PACKAGE=$(echo "$folder"/*.tgz)
}

release_into() { npm exec --call 'node scripts/release/build.mjs' && cp -r reports/release "$1"; }

# The archive of the present build. `npm run release` would first remove that build, which other parts are using.
released() {
  local folder=
  tools=$work kept folder release release_into && export FIREDRILL_RELEASE=$(echo "$folder"/*.tar.gz)
}

part_release() {
  local lint=
  command -v micromamba || return "$EXIT_SKIPPED"
  released && installed && kept lint actionlint conda_forge actionlint || return 1
  "$lint/bin/actionlint" .github/workflows/*.yml &&
    PATH=$lint/bin:$PATH vitest run test/web/init/matrix.test.ts &&
    scripts/check/release.sh "$FIREDRILL_RELEASE" "$work/orders/node_modules/.bin/firedrill"
}

install_orders() (
  cp -r examples/orders "$1" && cd "$1" && npm install --silent --ignore-scripts "$FIREDRILL_PACKAGE"
)

# As a user would: the packed package and the example's own dependencies, in an empty folder.
installed() {
  local folder=
  packed && tools=$work kept folder orders install_orders
}

part_orders() {
  installed && cp -al "$work/orders" "$work/orders-test" && cd "$work/orders-test" || return 1
  if is_whole; then
    npm test --silent
  else
    FIREDRILL_SEEDS=8 node --test --test-name-pattern 'the fixed service passes' test/orders.test.js
  fi
}

part_runbooks() {
  installed && cp -al "$work/orders" "$work/runbooks" || return 1
  # The script edits the example's own files, which the other parts must not see.
  cp -r --remove-destination examples/orders/. "$work/runbooks" &&
    node scripts/check/runbooks.mjs "$work/runbooks" "$FIREDRILL_PACKAGE"
}

# The runbook of the etcd example, and its gate with one incident, one seed and no rollback. Upgrades and releases that are
# canaries have their own tests, so etcd gets them only in whole sweeps.
part_etcd() {
  local scenarios=(replace-member)
  ! is_whole || scenarios+=(restore-snapshot nospace-alarm majority-loss)
  export LAST_ETCD="${FIREDRILL_OLD_ETCD:-}/bin/etcd"
  installed &&
    cp -r examples/etcd "$work/etcd-gate" &&
    cd "$work/etcd-gate" &&
    echo '{ "type": "module" }' >package.json &&
    cp -al "$work/orders/node_modules" . &&
    sed -i 's/seeds: 3/seeds: 1/; s/rollback: true, //; s/quorum-loss, .*]/quorum-loss]/' firedrill.gate.yaml &&
    { is_whole || sed -i '/^upgrade:/d; /^canaries:/d' firedrill.gate.yaml; } &&
    npx firedrill run "${scenarios[@]}" --jobs 1 &&
    npx firedrill gate --policy firedrill.gate.yaml --commit ci --jobs 1 &&
    npx firedrill gate --verify reports/gate/attestation.json
}
