# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-maint-daily
system: raftkv
title: The daily look at alerts, errors and disk finds failing snapshots before any alert does
severity: P4
covers: [raftkv-maint-daily]
why: The WAL grows, still far below its threshold.
cluster: {replicas: 3, clients: 1, heartbeat: 200ms}
disk: {sector: 512B}
settings: {scale: 100, segmentBytes: 256B, snapshotEvery: 50, compactionMargin: 1, snapshotCopyUs: 0, keyCount: 5}
load: {think_min: 2s, think_max: 3s, body_min: 160B, body_max: 160B, reads: 0%}
inject:
  - label: burst
    fault: load.write
    on: {mark: ack, nth: 2}
    target: all client
    params: {thinkUs: 20ms}
    until: {mark: ack, nth: 60}
  - label: io-errors
    fault: disk.write-error
    on: {mark: ack, nth: 1}
    target: [0]
    params: {zone: snapshots, count: 1000}
signals: {rules: [HighWALSegmentCount, DiskSpaceCritical], must_fire: []}
operator: {start: 20s}
diagnose:
  - id: alerts
    run: curl -s prometheus:9090/api/v1/alerts
    expect: {match: ['"alerts":\[\]']}
resolve:
  - id: errors
    on: node1
    run: journalctl -u raftkv -p err --since yesterday
    expect: {match: [failed to create snapshot]}
  - id: disk
    on: node1
    run: |
      df -h /var/lib/raftkv
      report wal-mb $(( $(curl -s node1:8080/metrics | awk '/^raftkv_wal_size_bytes/ {print $2}') / 1048576 ))
  - id: file
    run: open-ticket --title "snapshots fail on node1, and its WAL grows"
gates:
  - {id: recorded, act: open-ticket, within: 24h, after_step: alerts}
recovered: {within: 1m}
must_reach: ['fault:disk.write-error', store-snapshot-failed]
properties: [INV-OBS]
variants:
  safe:
    in:
      as_built: {fails: [INV-OBS], because: AMB-40}
      as_built_seekfix: {fails: [INV-OBS], because: AMB-40}
