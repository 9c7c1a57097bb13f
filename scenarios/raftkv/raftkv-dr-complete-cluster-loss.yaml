# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-dr-complete-cluster-loss
system: raftkv
title: After the loss of the cluster node1 is restored, and the others join with empty disks
severity: P1
covers: [raftkv-dr-complete-cluster-loss]
why: >-
  Restored keys must reach the joiners, and survive the first failover. What a joiner has kept belongs to another
  cluster.
cluster: {replicas: 3, clients: 2, heartbeat: 200ms}
settings: {snapshotCopyUs: 0}
load: {think_min: 500ms, think_max: 1s, body_min: 16B, body_max: 32B}
prepare:
  - id: traffic
    run: |
      sleep 8; curl -fsS -X PUT node1:8080/keys/canary -d restored -H "Authorization: Bearer $(kv-token node1)"
  - id: backup
    on: node1
    run: kv-backup /backup/raftkv.tar.gz
inject:
  - {label: crash, fault: process.crash, on: {mark: prepared, after: 3s}, target: [1, 2]}
  - label: loss
    fault: operator.mistake
    on: {mark: prepared, after: 3s}
    target: [0]
    params:
      script: |
        systemctl stop raftkv
        rm -rf /var/lib/raftkv/*
signals: {rules: [ServiceDown], must_fire: []}
operator: {start: 14s}
diagnose:
  - id: scope
    run: for node in node1 node2 node3; do curl -m 2 http://$node:8080/health || echo "$node DOWN"; done
    expect: {match: [node1 DOWN, node2 DOWN, node3 DOWN]}
resolve:
  - id: declare
    run: declare-restore --as-of backup
  - id: restore
    on: node1
    run: |
      set -e
      tar -xzf /backup/raftkv.tar.gz -C /var/lib/raftkv
      rm -rf /var/lib/raftkv/raft
      chown -R raftkv:raftkv /var/lib/raftkv
      sudo systemctl start raftkv
      kv-leader
  - id: empty
    run: for node in node2 node3; do ssh $node "rm -rf /var/lib/raftkv/*"; done
  - id: join
    run: for node in node2 node3; do ssh $node "sudo systemctl start raftkv"; done
  - id: once
    on: node1
    run: |
      sed -i 's|^  bootstrap:.*|  bootstrap: false|' /etc/raftkv/config.yaml
  - id: failover
    run: |
      set -e
      export TOKEN=$(kv-token node1)
      kv-wait node2 node3
      ssh node1 systemctl stop raftkv
      curl -sS $(kv-leader):8080/keys/canary -H "Authorization: Bearer $TOKEN"
      ssh node1 systemctl start raftkv
    expect: {match: [restored]}
recovered: {within: 1m}
must_reach: ['fault:operator.mistake', founded-on-backup, snapshot-installed]
variants:
  safe:
    follows: correction
    in:
      as_built: {fails: [INV-DUR, INV-STEP-AS-EXPECTED], because: AMB-15 AMB-16}
      as_built_seekfix: {fails: [INV-DUR, INV-STEP-AS-EXPECTED], because: AMB-15 AMB-16}
