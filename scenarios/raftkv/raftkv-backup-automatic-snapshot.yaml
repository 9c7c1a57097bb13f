# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-backup-automatic-snapshot
system: raftkv
title: snapshot_every is set to 10,000, and the newest three snapshots are kept
severity: P4
covers: [raftkv-backup-automatic-snapshot]
why: Snapshots in the background must be cuts of the log, too. An operation stands for a thousand.
cluster: {replicas: 1, clients: 2}
settings: {scale: 1000, snapshotEvery: 10, snapshotCopyUs: 20ms}
load: {think_min: 500ms, think_max: 1s, body_min: 16B, body_max: 32B}
inject:
  - label: never
    fault: operator.mistake
    on: {mark: ack, nth: 2}
    target: [0]
    params:
      script: |
        sed -i 's|^  snapshot_every:.*|  snapshot_every: 100000000|' /etc/raftkv/config.yaml
        systemctl restart raftkv
signals: {rules: [ServiceDown], must_fire: []}
operator: {start: 12s}
diagnose: []
resolve:
  - id: interval
    on: node1
    run: |
      set -e
      sed -i 's|^  snapshot_every:.*|  snapshot_every: 10000|' /etc/raftkv/config.yaml
      systemctl restart raftkv
      kv-wait localhost
  - id: write
    run: kv-load -n 90 node1
  - id: kept
    on: node1
    run: sleep 1; find /var/lib/raftkv -name '*.gob' | wc -l
    expect: {match: ['^3$']}
  - id: test
    on: node1
    run: |
      cp -r /var/lib/raftkv /backup/copy
      rm -rf /backup/copy/*.wal /backup/copy/raft
      test-backup --as-of write /backup/copy
recovered: {within: 1m}
must_reach: ['fault:operator.mistake', store-snapshot-written]
properties: [INV-BACKUP]
variants:
  safe:
    in:
      as_built: {fails: [INV-CUT], because: AMB-58}
      as_built_seekfix: {fails: [INV-CUT], because: AMB-58}
