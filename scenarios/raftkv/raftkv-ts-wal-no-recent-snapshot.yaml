# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-ts-wal-no-recent-snapshot
system: raftkv
title: A snapshot by hand trims a WAL that had none for long
severity: P4
covers: [raftkv-ts-wal-no-recent-snapshot]
why: Compaction is on, and has nothing to go by.
cluster: {replicas: 1, clients: 1}
disk: {sector: 512B}
settings:
  scale: 100
  segmentBytes: 256B
  snapshotEvery: 50
  compactionMargin: 1
  snapshotCopyUs: 0
  keyCount: 5
  authEnabled: 1
  jwtSecret: rehearsal
load: {think_min: 2s, think_max: 3s, body_min: 160B, body_max: 160B, reads: 0%}
inject:
  - label: never
    fault: operator.mistake
    on: {mark: ack, nth: 1}
    target: [0]
    params:
      script: |
        sed -i 's|^  snapshot_every:.*|  snapshot_every: 100000000|' /etc/raftkv/config.yaml
        systemctl restart raftkv
  - label: burst
    fault: load.write
    on: {mark: ack, nth: 2}
    target: all client
    params: {thinkUs: 20ms}
    until: {mark: ack, nth: 115}
signals: {rules: [ServiceDown], must_fire: []}
operator: {start: 20s}
diagnose:
  - id: segments
    on: node1
    run: ls /var/lib/raftkv/*.wal | wc -l
    expect: {match: ['^\d{3}$']}
  - id: none
    on: node1
    run: find /var/lib/raftkv -name '*.gob' | wc -l
    expect: {match: ['^0$']}
resolve:
  - id: snapshot
    on: node1
    run: |
      export TOKEN=$(kv-token localhost)
      curl -X POST http://localhost:8080/admin/snapshot -H "Authorization: Bearer $TOKEN"
    expect: {match: [snapshot created]}
recovered: {within: 1m}
must_reach: ['fault:load.write', wal-compacted]
properties: [INV-BOUND]
variants:
  safe: {}
