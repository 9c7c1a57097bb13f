# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-engine-crash-torn-tail-twice
system: raftkv
title: A node that died within an append is started, written to, and restarted
severity: P1
covers: [raftkv-engine-crash-torn-tail-twice]
why: Records behind a torn one are lost at the second start, unless the first cuts it off.
cluster: {replicas: 1, clients: 2}
load: {think_min: 500ms, think_max: 1s, body_min: 16B, body_max: 32B}
inject:
  - {label: torn, fault: disk.short-write, on: {mark: ack, nth: 10}, target: [0], params: {zone: wal, percent: 70}}
  - {label: crash, fault: process.crash, on: {mark: 'fault:disk.short-write'}, target: [0]}
signals: {rules: [ServiceDown], must_fire: []}
operator: {start: 12s}
diagnose:
  - id: status
    on: node1
    run: sudo systemctl status raftkv
    expect: {code: 3, match: [failed]}
resolve:
  - id: start
    on: node1
    run: sudo systemctl start raftkv
  - id: write
    run: kv-wait node1 && kv-load -n 20 node1
  - id: again
    on: node1
    run: |
      set -e
      systemctl restart raftkv
      kv-wait node1
      kv-load --get -n 20 node1
recovered: {within: 1m}
must_reach: ['fault:process.crash', wal-tail-torn]
variants:
  safe:
    follows: correction
    in:
      as_built: {fails: [INV-DUR], because: AMB-56}
      as_built_seekfix: {fails: [INV-DUR], because: AMB-56}
