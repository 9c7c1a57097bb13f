# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-restore-cluster-all-nodes
system: raftkv
title: All nodes get the same snapshot, lose WAL and Raft's state, and start as a new cluster
severity: P1
covers: [raftkv-restore-cluster-all-nodes]
why: The new log begins at 1, and the snapshot remembers an index of the old one.
cluster: {replicas: 3, clients: 2, heartbeat: 200ms}
settings: {snapshotCopyUs: 0, snapshotEvery: 5}
load: {think_min: 500ms, think_max: 1s, body_min: 16B, body_max: 32B}
prepare:
  - id: traffic
    run: sleep 8
  - id: backup
    run: |
      curl -X POST http://node1:8080/admin/snapshot -H "Authorization: Bearer $TOKEN"
      scp -r node1:/var/lib/raftkv/snapshots /backup/ || true
inject:
  - label: damage
    fault: operator.mistake
    on: {mark: prepared, after: 6s}
    target: all-replicas
    params:
      script: |
        systemctl stop raftkv
        rm -rf /var/lib/raftkv/snapshots /var/lib/raftkv/raft/snapshots
        truncate -s 10 /var/lib/raftkv/*.wal /var/lib/raftkv/raft/log/raft-log.dat
signals: {rules: [ServiceDown], must_fire: []}
operator: {start: 16s}
diagnose:
  - id: scope
    run: for node in node1 node2 node3; do curl -m 2 http://$node:8080/health || echo "$node DOWN"; done
    expect: {match: [node3 DOWN]}
resolve:
  - id: stop
    run: for node in node1 node2 node3; do ssh $node "sudo systemctl stop raftkv"; done
  - id: declare
    run: declare-restore --as-of backup
  - id: restore
    run: |
      for node in node1 node2 node3; do
        scp -r /backup/snapshots $node:/var/lib/raftkv/
        ssh $node "sudo rm -f /var/lib/raftkv/*.wal"
        ssh $node "sudo rm -rf /var/lib/raftkv/raft"
        ssh $node "sudo chown -R raftkv:raftkv /var/lib/raftkv"
      done
  - id: start
    run: |
      ssh node1 "sudo systemctl start raftkv"
      sleep 10
      for node in node2 node3; do ssh $node "sudo systemctl start raftkv"; done
  - id: verify
    run: sleep 3; curl http://node1:8080/cluster/nodes
    expect: {match: ['"count":3']}
recovered: {within: 1m}
must_reach: ['fault:operator.mistake', founded-on-backup]
variants:
  safe:
    in:
      as_built: {fails: [INV-DUR], because: AMB-15}
      as_built_seekfix: {fails: [INV-DUR], because: AMB-15}
