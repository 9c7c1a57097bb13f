# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-alert-high-wal-segment-count
system: raftkv
title: HighWALSegmentCount pages, and compaction is enabled again
severity: P4
covers: [raftkv-alert-high-wal-segment-count]
why: The warning comes after 15 minutes above 100 segments, and ends with the first compaction.
cluster: {replicas: 1, clients: 1}
disk: {sector: 512B}
settings: {scale: 100, segmentBytes: 256B, snapshotEvery: 50, compactionMargin: 1, snapshotCopyUs: 0, keyCount: 5}
load: {think_min: 20s, think_max: 30s, body_min: 160B, body_max: 160B, reads: 0%}
inject:
  - label: compaction-off
    fault: operator.mistake
    on: {mark: ack, nth: 1}
    target: [0]
    params:
      script: |
        sed -i 's|^  compaction_enabled:.*|  compaction_enabled: false|' /etc/raftkv/config.yaml
        systemctl restart raftkv
  - label: burst
    fault: load.write
    on: {mark: ack, nth: 2}
    target: all client
    params: {thinkUs: 20ms}
    until: {mark: ack, nth: 115}
signals: {rules: [HighWALSegmentCount], must_fire: [{id: HighWALSegmentCount, within: 18m}]}
operator: {after_alert: [HighWALSegmentCount], reaction: 10s}
diagnose:
  - id: segments
    on: node1
    run: ls /var/lib/raftkv/*.wal | wc -l
    expect: {match: ['^\d{3}$']}
resolve:
  - id: enable
    on: node1
    run: |
      set -e
      sed -i 's|^  compaction_enabled:.*|  compaction_enabled: true|' /etc/raftkv/config.yaml
      systemctl restart raftkv
      kv-wait localhost
  - id: snapshot
    on: node1
    run: |
      curl -X POST http://localhost:8080/admin/snapshot -H "Authorization: Bearer $TOKEN"
    expect: {match: [snapshot created]}
recovered: {within: 2m}
must_reach: ['fault:load.write', wal-compacted]
properties: [INV-BOUND]
variants:
  safe:
    in:
      as_built: {fails: [INV-ALERT-FIRES], because: AMB-40}
      as_built_seekfix: {fails: [INV-ALERT-FIRES], because: AMB-40}
