# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-alert-raft-log-growing
system: raftkv
title: RaftLogGrowing pages while Raft's snapshots fail, and their disk is repaired
severity: P4
covers: [raftkv-alert-raft-log-growing]
why: >-
  The log is cut only behind a snapshot. The other two nodes, whose snapshots work, page nobody. An entry stands for
  1,024.
cluster: {replicas: 3, clients: 1, heartbeat: 4s, election_timeout: 20s}
settings: {trailingLogs: 10, raftSnapshotEntries: 8}
load: {think_min: 50s, think_max: 70s, body_min: 16B, body_max: 32B, reads: 0%}
inject:
  - label: burst
    fault: load.write
    on: {mark: ack, nth: 1}
    target: all client
    params: {thinkUs: 20ms}
    until: {mark: ack, nth: 55}
  - label: io-errors
    fault: disk.write-error
    on: {mark: ack, nth: 1}
    target: [0]
    params: {zone: raft-snapshots, count: 1000}
signals: {rules: [RaftLogGrowing], must_fire: [{id: RaftLogGrowing, within: 34m}]}
operator: {after_alert: [RaftLogGrowing], reaction: 10s}
diagnose:
  - id: logs
    on: node1
    run: journalctl -u raftkv | grep snapshot
    expect: {match: [failed to take snapshot]}
  - id: who
    run: curl -s prometheus:9090/api/v1/alerts | jq '.data.alerts | length'
    expect: {match: ['^1$']}
resolve:
  - id: repair
    run: |
      escalate --to "data centre"
      mend io-errors
  - id: snapshot
    on: node1
    run: |
      curl -X POST http://localhost:8080/admin/snapshot -H "Authorization: Bearer $TOKEN"
    expect: {match: [snapshot created]}
recovered: {within: 3m}
must_reach: ['fault:disk.write-error', log-compacted]
properties: [INV-BOUND]
variants:
  safe:
    follows: correction
    in:
      as_built: {fails: [INV-ALERT-FIRES], because: AMB-40}
      as_built_seekfix: {fails: [INV-ALERT-FIRES], because: AMB-40}
