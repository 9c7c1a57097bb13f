# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-alert-disk-space-critical
system: raftkv
title: DiskSpaceCritical pages, and compaction is enabled so that a snapshot trims the WAL
severity: P2
covers: [raftkv-alert-disk-space-critical]
why: Only compaction knows which segments a snapshot covers. A segment of 256 bytes stands for one of 64 MiB.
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
    until: {mark: ack, nth: 190}
signals: {rules: [DiskSpaceCritical], must_fire: [{id: DiskSpaceCritical, within: 7m30s}]}
operator: {after_alert: [DiskSpaceCritical], reaction: 10s}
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
recovered: {within: 4m}
must_reach: ['fault:load.write', 'alert:DiskSpaceCritical']
properties: [INV-BOUND]
variants:
  safe:
    follows: correction
    in:
      as_built: {fails: [INV-ALERT-FIRES], because: AMB-40}
      as_built_seekfix: {fails: [INV-ALERT-FIRES], because: AMB-40}
