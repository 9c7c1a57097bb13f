# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-maint-weekly
system: raftkv
title: The weekly check looks into the newest archive, and takes the backup again
severity: P4
covers: [raftkv-maint-weekly]
why: The job has run without a token. Its archives exist.
cluster: {replicas: 1, clients: 2}
settings: {authEnabled: 1, jwtSecret: rehearsal, snapshotCopyUs: 0}
load: {think_min: 500ms, think_max: 1s, body_min: 16B, body_max: 32B}
inject:
  - label: job
    fault: operator.mistake
    on: {mark: ack, nth: 10}
    target: [0]
    params:
      script: backup-raftkv.sh
signals: {rules: [ServiceDown], must_fire: []}
operator: {start: 12s}
diagnose:
  - id: performance
    on: node1
    run: curl -s localhost:8080/metrics | grep -c duration
  - id: archives
    on: node1
    run: ls -l /backup/raftkv
    expect: {match: [tar.gz]}
resolve:
  - id: look-inside
    on: node1
    run: tar -tzf /backup/raftkv/*.tar.gz | grep gob || kv-backup /backup/again.tar.gz
  - id: test
    on: node1
    run: |
      mkdir /tmp/test && tar -xzf /backup/again.tar.gz -C /tmp/test
      rm /tmp/test/*.wal  # the snapshot must do by itself
      test-backup --as-of look-inside /tmp/test
recovered: {within: 1m}
must_reach: ['fault:operator.mistake', store-opened]
properties: [INV-BACKUP]
variants:
  safe:
    in:
      as_built: passes
      as_built_seekfix: passes
  literal:
    title: An archive that exists is taken for a backup (AMB-02, AMB-10)
    resolve:
      - id: test
        on: node1
        run: |
          mkdir /tmp/test && tar -xzf $(ls /backup/raftkv/*.tar.gz | tail -1) -C /tmp/test --strip-components 1
          rm -f /tmp/test/*.wal  # as the runbook's restore does
          test-backup --as-of 9s /tmp/test
    fails: {property: INV-BACKUP, adversary: [job], seeds: every}
    in:
      as_built: {fails: [INV-BACKUP], because: as in intended}
      as_built_seekfix: {fails: [INV-BACKUP], because: as in intended}
