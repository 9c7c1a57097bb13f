# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-perf-bottleneck-cpu-compaction
system: raftkv
title: Snapshots under a small CPU quota stall writes, and the quota is raised
severity: P3
covers: [raftkv-perf-bottleneck-cpu-compaction]
why: Writes wait while the keys are copied, and a tenth of the CPU makes that ten times as long.
cluster: {replicas: 1, clients: 1}
settings: {snapshotEvery: 10, snapshotCopyUs: 50ms}
load: {think_min: 20s, think_max: 30s, body_min: 16B, body_max: 32B, reads: 0%, retry: 2s}
inject:
  - label: quota
    fault: operator.mistake
    on: {mark: ack, nth: 2}
    target: [0]
    params:
      script: |
        printf '%s\n' CPUQuota=20% >> /etc/systemd/system/raftkv.service
        systemctl daemon-reload
        systemctl restart raftkv
  - label: bursts
    fault: operator.mistake
    on: {mark: ack, nth: 2, after: 5s}
    target: all client
    params:
      script: for minute in {1..20}; do kv-load -n 11 node1 || true; sleep 60; done
signals:
  rules: [HighWriteLatencyMended]
  must_fire: [{id: HighWriteLatencyMended, within: 9m}]
  blind_in: [as_built, as_built_seekfix]
operator: {after_alert: [HighWriteLatencyMended], reaction: 10s, start: 3m}
diagnose:
  - id: snapshots
    on: node1
    run: journalctl -u raftkv | grep -c 'snapshot created'
    expect: {match: ['^([3-9]|\d\d)']}
  - id: quota
    on: node1
    run: systemctl show raftkv | grep CPUQuota
    expect: {match: ['=200ms']}
resolve:
  - id: raise
    on: node1
    run: |
      set -e
      printf '%s\n' CPUQuota=200% >> /etc/systemd/system/raftkv.service
      systemctl daemon-reload
      systemctl restart raftkv
recovered: {within: 7m}
must_reach: ['fault:operator.mistake', store-snapshot-written]
properties: [INV-WRITE-LATENCY]
variants:
  safe:
    in:
      as_built: {fails: [INV-CUT], because: AMB-58}
      as_built_seekfix: {fails: [INV-CUT], because: AMB-58}
