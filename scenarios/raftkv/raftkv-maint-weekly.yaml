# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-maint-weekly
system: raftkv
title: The weekly check looks into the newest archive, and takes the backup again
severity: P4
covers: [raftkv-maint-weekly]
why: The job has run without a token. Its archives exist. Snapshots fail on node3 alone, which no backup shows.
cluster: {replicas: 3, clients: 2, heartbeat: 200ms, restart_delay: 5s}
settings: {authEnabled: 1, jwtSecret: rehearsal, snapshotCopyUs: 0}
load: {think_min: 500ms, think_max: 1s, body_min: 16B, body_max: 32B}
inject:
  - label: job
    fault: operator.mistake
    on: {mark: ack, nth: 10}
    target: [0]
    params:
      script: backup-raftkv.sh
  - {label: io-errors, fault: disk.write-error, on: {mark: ack, nth: 1}, target: [2], params: {zone: snapshots, count: 1000}}
signals: {rules: [ServiceDown], must_fire: []}
operator: {start: 15s}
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
  - id: snapshots
    run: |
      TOKEN=$(kv-token node1)
      snapshot() { curl -fs -o /dev/null -X POST $1:8080/admin/snapshot -H "Authorization: Bearer $TOKEN"; }
      for node in node1 node2 node3; do snapshot $node || echo "fails on $node"; done
      mend io-errors
      snapshot node3
    expect: {match: [fails on node3], no_match: ['node[12]']}
recovered: {within: 1m}
must_reach: ['fault:operator.mistake', store-opened]
properties: [INV-BACKUP]
variants:
  safe:
    follows: correction
    in:
      as_built: {fails: [INV-AUTH], because: AMB-54}
      as_built_seekfix: {fails: [INV-AUTH], because: AMB-54}
