# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-ts-wal-snapshot-creation-failing
system: raftkv
title: Snapshots fail until their disk is repaired, and the next one trims the WAL
severity: P4
covers: [raftkv-ts-wal-snapshot-creation-failing]
why: No metric counts failed snapshots. The journal has them.
cluster: {replicas: 1, clients: 1}
disk: {sector: 512B}
settings: {scale: 100, segmentBytes: 256B, snapshotEvery: 50, compactionMargin: 1, snapshotCopyUs: 0, keyCount: 5}
load: {think_min: 20s, think_max: 30s, body_min: 160B, body_max: 160B, reads: 0%}
inject:
  - label: burst
    fault: load.write
    on: {mark: ack, nth: 2}
    target: all client
    params: {thinkUs: 20ms}
    until: {mark: ack, nth: 115}
  - label: io-errors
    fault: disk.write-error
    on: {mark: ack, nth: 1}
    target: [0]
    params: {zone: snapshots, count: 1000}
signals:
  rules: [HighWALSegmentCount]
  must_fire: [{id: HighWALSegmentCount, within: 18m}]
  blind_in: [as_built, as_built_seekfix]
operator: {after_alert: [HighWALSegmentCount], reaction: 10s, start: 3m}
diagnose:
  - id: segments
    on: node1
    run: ls /var/lib/raftkv/*.wal | wc -l
    expect: {match: ['^\d{3}$']}
  - id: logs
    on: node1
    run: sudo journalctl -u raftkv | grep snapshot
    expect: {match: [failed to create snapshot]}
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
recovered: {within: 5m}
must_reach: ['fault:disk.write-error', store-snapshot-failed, wal-compacted]
properties: [INV-BOUND]
variants:
  safe:
    follows: correction
    in:
      as_built: {fails: [INV-BOUND], because: AMB-43}
      as_built_seekfix: {fails: [INV-BOUND], because: AMB-43}
