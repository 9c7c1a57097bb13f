# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-tune-snapshot-frequency
system: raftkv
title: snapshot_every goes from 50,000 to 5,000, which shortens WAL and recovery
severity: P4
covers: [raftkv-tune-snapshot-frequency]
why: A start replays what came after the last snapshot. An operation stands for a hundred.
cluster: {replicas: 1, clients: 1}
disk: {sector: 512B}
settings: {scale: 100, segmentBytes: 256B, snapshotEvery: 500, compactionMargin: 1, snapshotCopyUs: 0, keyCount: 5}
load: {think_min: 2s, think_max: 3s, body_min: 160B, body_max: 160B, reads: 0%}
inject:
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
  - id: interval
    on: node1
    run: |
      set -e
      sed -i 's|^  snapshot_every:.*|  snapshot_every: 5000|' /etc/raftkv/config.yaml
      systemctl restart raftkv
      kv-wait localhost
  - id: replay
    on: node1
    run: |
      sleep 5
      systemctl restart raftkv
      sleep 1
      journalctl -u raftkv | grep -o 'replayed=[0-9]*' | tail -2
    expect: {match: ['=1\d\d\nreplayed=[1-4]?\d$']}
recovered: {within: 1m}
must_reach: ['fault:load.write', wal-compacted]
properties: [INV-BOUND]
variants:
  safe:
    in:
      as_built: {fails: [INV-BOUND], because: AMB-43}
      as_built_seekfix: {fails: [INV-BOUND], because: AMB-43}
