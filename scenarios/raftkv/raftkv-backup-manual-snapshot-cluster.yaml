# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-backup-manual-snapshot-cluster
system: raftkv
title: A snapshot is taken on a member after a change of members and one write
severity: P4
covers: [raftkv-backup-manual-snapshot-cluster]
why: Raft refuses a snapshot while its newest entry is a change of members.
cluster: {replicas: 4, clients: 2, heartbeat: 200ms}
settings: {voters: 3}
load: {think_min: 500ms, think_max: 1s, body_min: 16B, body_max: 32B}
inject:
  - {label: lull, fault: load.write, on: {mark: ack, nth: 10}, target: all client, for: 5s, params: {thinkUs: 15s}}
  - label: removal
    fault: operator.mistake
    on: {mark: 'fault:load.write', after: 3s}
    target: [3]
    params:
      script: |
        curl -fsS node1:8080/cluster/remove -d '{"node_id": "node4"}'
        systemctl disable --now raftkv
signals: {rules: [ServiceDown], must_fire: []}
operator: {start: 12s}
diagnose: []
resolve:
  - id: write
    run: curl -fsS -X PUT node1:8080/keys/heartbeat -d now
  - id: snapshot
    on: node1
    run: |
      curl -X POST http://localhost:8080/admin/snapshot -H "Authorization: Bearer $TOKEN"
    expect: {match: [snapshot created]}
  - id: files
    on: node1
    run: ls /var/lib/raftkv/raft/snapshots/*
    expect: {match: [meta.json, state.bin]}
  - id: test
    on: node1
    run: |
      cp -r /var/lib/raftkv /backup/copy
      rm -rf /backup/copy/*.wal /backup/copy/raft
      test-backup --as-of snapshot /backup/copy
recovered: {within: 1m}
must_reach: ['fault:operator.mistake', membership-committed]
properties: [INV-BACKUP]
variants:
  safe:
    in:
      as_built: {fails: [INV-BACKUP], because: AMB-03}
      as_built_seekfix: {fails: [INV-BACKUP], because: AMB-03}
  literal:
    title: Without a write in between the call fails (AMB-72)
    instruction: Manual Snapshots
    grounds:
      symptoms: none
      assumes: The snapshot is asked for between a change of members and the next write.
    resolve:
      - id: snapshot
        on: node1
        run: |
          curl -X POST http://localhost:8080/admin/snapshot -H "Authorization: Bearer $TOKEN"
        expect: {match: [snapshot created]}
    fails: {property: INV-STEP-AS-EXPECTED, adversary: [lull, removal], seeds: every}
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED], because: as in intended}
      as_built_seekfix: {fails: [INV-STEP-AS-EXPECTED], because: as in intended}
