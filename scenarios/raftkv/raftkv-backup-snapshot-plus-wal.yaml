# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-backup-snapshot-plus-wal
system: raftkv
title: A hot backup checks its snapshot and copies the WAL with it
severity: P4
covers: [raftkv-backup-snapshot-plus-wal]
why: The first snapshot fails. Only the status of the call says so.
cluster: {replicas: 1, clients: 2}
settings: {authEnabled: 1, jwtSecret: rehearsal, snapshotCopyUs: 0}
load: {think_min: 500ms, think_max: 1s, body_min: 16B, body_max: 32B}
inject:
  - {label: traffic, fault: load.write, on: {mark: ack, nth: 5}, target: all client, params: {thinkUs: 500ms}}
  - {label: io-errors, fault: disk.write-error, on: {mark: ack, nth: 10}, target: [0], params: {zone: snapshots, count: 1}}
signals: {rules: [ServiceDown], must_fire: []}
operator: {start: 12s}
diagnose: []
resolve:
  - id: backup
    on: node1
    run: kv-backup /backup/hot.tar.gz
  - id: test
    on: node1
    run: |
      mkdir /tmp/test && tar -xzf /backup/hot.tar.gz -C /tmp/test
      rm /tmp/test/*.wal  # the snapshot must do by itself
      test-backup --as-of backup /tmp/test
recovered: {within: 1m}
must_reach: ['fault:disk.write-error', store-snapshot-failed]
properties: [INV-BACKUP]
variants:
  safe:
    in:
      as_built: passes
      as_built_seekfix: passes
  literal:
    title: The script sleeps 5 s and reports an archive without a snapshot (AMB-02, AMB-05)
    instruction: Single-Node Backup, option 1
    grounds:
      symptoms: none
      assumes: The disk fails just the write of this snapshot, and there is no earlier one.
    resolve:
      - id: backup
        on: node1
        run: |
          export TOKEN=$(kv-token localhost)
          backup-raftkv.sh
        expect: {match: [Backup created]}
      - id: test
        on: node1
        run: |
          mkdir /tmp/test && tar -xzf $(ls /backup/raftkv/*.tar.gz | tail -1) -C /tmp/test --strip-components 1
          rm -f /tmp/test/*.wal  # as the runbook's restore does
          test-backup --as-of backup /tmp/test
    fails: {property: INV-BACKUP, adversary: [io-errors], seeds: every}
    in:
      as_built: {fails: [INV-BACKUP], because: as in intended}
      as_built_seekfix: {fails: [INV-BACKUP], because: as in intended}
