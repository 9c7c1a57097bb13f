# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-maint-journald-rotation
system: raftkv
title: The journal is limited to 1G and seven days
severity: P4
covers: [raftkv-maint-journald-rotation]
why: The limits count only under [Journal], and only after a restart of journald. A line stands for 16 MiB.
cluster: {replicas: 1, clients: 1}
settings: {lineBytes: 16MiB, snapshotEvery: 1, snapshotCopyUs: 0, keyCount: 3}
load: {think_min: 2s, think_max: 3s, body_min: 16B, body_max: 32B, reads: 0%}
inject:
  - label: burst
    fault: load.write
    on: {mark: ack, nth: 1}
    target: all client
    params: {thinkUs: 20ms}
    until: {mark: ack, nth: 35}
signals: {rules: [ServiceDown], must_fire: []}
operator: {start: 12s}
diagnose:
  - id: usage
    on: node1
    run: sudo journalctl --disk-usage
    expect: {match: ['1\.[1-9]G']}
resolve:
  - id: limit
    on: node1
    run: |
      printf '%s\n' SystemMaxUse=1G SystemKeepFree=500M MaxRetentionSec=7days >> /etc/systemd/journald.conf
      sudo systemctl restart systemd-journald
  - id: bounded
    on: node1
    run: sleep 20; journalctl --disk-usage
    expect: {match: ['\dM|1\.0G']}
recovered: {within: 1m}
must_reach: ['fault:load.write', store-snapshot-written]
heals_alone: nothing is broken; the last step measures whether the change has had its effect
variants:
  safe:
    in:
      as_built: passes
      as_built_seekfix: passes
