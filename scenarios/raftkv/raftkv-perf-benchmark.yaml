# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-perf-benchmark
system: raftkv
title: Benchmarks of 1, 10 and 100 writers are run and reported beside the promised rate
severity: P4
covers: [raftkv-perf-benchmark]
why: The 200,000 writes a second need a full batch. The figures are reported, not judged (AMB-48).
cluster: {replicas: 1, clients: 2}
disk: {fsync_min: 130us, fsync_mean: 140us}
load: {think_min: 500ms, think_max: 1s, body_min: 16B, body_max: 32B}
inject:
  - {label: traffic, fault: load.write, on: {mark: ack, nth: 5}, target: all client, params: {thinkUs: 500ms}}
signals: {rules: [ServiceDown], must_fire: []}
operator: {start: 4s}
diagnose: []
resolve:
  - id: measure
    on: node1
    run: for writers in 1 10 100; do kv-load -n $((2 * writers)) -c $writers localhost; done > results.json
  - id: compare
    on: node1
    run: jq -r '"\(.per_second) writes/s of 200000, p99 \(.p99_ms) ms"' results.json
    expect: {match: ['(\d+ writes/s.*\n){3}']}
recovered: {within: 1m}
must_reach: ['fault:load.write', store-opened]
heals_alone: a benchmark repairs nothing
variants:
  safe:
    follows: correction
    in:
      as_built: passes
      as_built_seekfix: passes
