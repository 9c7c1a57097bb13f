# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-backup-cluster-from-follower
system: raftkv
title: The backup is taken from a follower that has caught up
severity: P4
covers: [raftkv-backup-cluster-from-follower]
why: A follower that is cut off takes a snapshot as gladly as any other, of the past.
cluster: {replicas: 3, clients: 2, heartbeat: 200ms}
settings: {snapshotCopyUs: 0}
load: {think_min: 500ms, think_max: 1s, body_min: 16B, body_max: 32B}
inject:
  - {label: partition, fault: net.partition, on: {mark: ack, nth: 10}, target: [1]}
signals: {rules: [ServiceDown], must_fire: []}
operator: {start: 12s}
diagnose: []
resolve:
  - id: choose
    run: |
      set -e
      FOLLOWER=$(for node in node1 node2 node3; do curl -fs $node:8080/ready | grep -q follower && echo $node; done | head -1)
      kv-wait $FOLLOWER
      echo $FOLLOWER > follower
  - id: backup
    run: |
      set -e
      ssh $(cat follower) kv-backup /backup/member.tar.gz
      scp $(cat follower):/backup/member.tar.gz /backup/
  - id: test
    run: |
      mkdir /tmp/test && tar -xzf /backup/member.tar.gz -C /tmp/test
      test-backup --as-of choose /tmp/test
  - id: repair
    run: |
      escalate --to "network operations"
      mend partition
recovered: {within: 1m}
must_reach: ['fault:net.partition', cluster-formed]
properties: [INV-BACKUP]
variants:
  safe:
    in:
      as_built: {fails: [INV-RECOVERS], because: AMB-55 at the closing restart}
      as_built_seekfix: {fails: [INV-RECOVERS, INV-SM], because: AMB-21 AMB-22 AMB-59 at the closing restart, pinned: 1}
  literal:
    title: The first id other than node1 is the node that is cut off (AMB-07, AMB-08)
    instruction: Cluster Backup
    grounds:
      symptoms: none
      assumes: The chosen follower is cut off from the leader, and nobody has noticed.
    resolve:
      - id: backup
        run: |
          FOLLOWER=$(curl -s http://node1:8080/cluster/nodes | jq -r '.nodes[] | select(.id != "node1") | .id' | head -1)
          curl -X POST http://$FOLLOWER:8080/admin/snapshot -H "Authorization: Bearer $TOKEN"
          scp -r $FOLLOWER:/var/lib/raftkv/snapshots /backup/
      - id: test
        run: test-backup --as-of backup /backup
    fails: {property: INV-BACKUP, adversary: [partition], seeds: every}
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED], because: AMB-01}
      as_built_seekfix: {fails: [INV-STEP-AS-EXPECTED], because: AMB-01}
