# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-tune-wal-compaction
system: raftkv
title: Compaction is enabled with a margin, and the node survives a crash right after it
severity: P4
covers: [raftkv-tune-wal-compaction]
why: Segments go only below the snapshot by the margin, and never the one that is written.
cluster: {replicas: 1, clients: 1, restart: on-failure}
disk: {sector: 512B}
settings:
  scale: 100
  segmentBytes: 256B
  snapshotEvery: 50
  compactionMargin: 1
  snapshotCopyUs: 0
  keyCount: 5
  compactionEnabled: 0
load: {think_min: 2s, think_max: 3s, body_min: 160B, body_max: 160B, reads: 0%}
inject:
  - {label: crash, fault: process.crash, on: {mark: wal-compacted}, target: [0]}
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
resolve:
  - id: enable
    on: node1
    run: |
      set -e
      sed -i 's|^  compaction_enabled:.*|  compaction_enabled: true|; s|^  compaction_margin:.*|  compaction_margin: 100|' /etc/raftkv/config.yaml
      systemctl restart raftkv
      kv-wait localhost
  - id: write
    run: kv-load -n 50 -c 50 node1 || true; sleep 5
recovered: {within: 2m}
must_reach: ['fault:load.write', wal-compacted, 'fault:process.crash']
properties: [INV-BOUND]
variants:
  safe:
    in:
      as_built: {fails: [INV-BOUND], because: AMB-43}
      as_built_seekfix: {fails: [INV-BOUND], because: AMB-43}
