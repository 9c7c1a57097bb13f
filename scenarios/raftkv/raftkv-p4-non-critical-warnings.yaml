# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-p4-non-critical-warnings
system: raftkv
title: A warning about segments is answered with a snapshot before it becomes critical
severity: P4
covers: [raftkv-p4-non-critical-warnings]
why: All three rules on storage are loaded, and only the warning may fire.
cluster: {replicas: 1, clients: 1}
disk: {sector: 512B}
settings: {scale: 100, segmentBytes: 256B, snapshotEvery: 500, compactionMargin: 1, snapshotCopyUs: 0, keyCount: 5}
load: {think_min: 50s, think_max: 70s, body_min: 160B, body_max: 160B, reads: 0%}
inject:
  - label: burst
    fault: load.write
    on: {mark: ack, nth: 2}
    target: all client
    params: {thinkUs: 20ms}
    until: {mark: ack, nth: 115}
signals:
  rules: [HighWALSegmentCount, DiskSpaceCritical, RaftLogGrowing]
  must_fire: [{id: HighWALSegmentCount, within: 18m}]
operator: {after_alert: [HighWALSegmentCount], reaction: 10s}
diagnose:
  - id: alerts
    run: curl -s prometheus:9090/api/v1/alerts
    expect: {match: [warning], no_match: [critical]}
resolve:
  - id: snapshot
    on: node1
    run: |
      curl -X POST http://localhost:8080/admin/snapshot -H "Authorization: Bearer $TOKEN"
    expect: {match: [snapshot created]}
recovered: {within: 3m}
must_reach: ['fault:load.write', wal-compacted]
properties: [INV-BOUND]
variants:
  safe:
    in:
      as_built: {fails: [INV-ALERT-FIRES], because: AMB-40}
      as_built_seekfix: {fails: [INV-ALERT-FIRES], because: AMB-40}
