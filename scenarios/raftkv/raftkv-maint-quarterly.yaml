# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-maint-quarterly
system: raftkv
title: The quarterly drill restores an emptied cluster, fails over, and audits the admin calls
severity: P4
covers: [raftkv-maint-quarterly]
why: A drill has succeeded only when the restored keys outlive the node that they were put on.
cluster: {replicas: 3, clients: 2, heartbeat: 200ms, restart_delay: 5s}
settings: {jwtSecret: rehearsal, snapshotCopyUs: 0}
load: {think_min: 500ms, think_max: 1s, body_min: 16B, body_max: 32B}
prepare:
  - id: traffic
    run: |
      sleep 8; curl -fsS -X PUT node1:8080/keys/canary -d restored
  - id: backup
    on: node1
    run: kv-backup /backup/raftkv.tar.gz
inject:
  - label: drill
    fault: operator.mistake
    on: {mark: prepared, after: 3s}
    target: all-replicas
    params:
      script: |
        systemctl stop raftkv
        rm -rf /var/lib/raftkv/*
signals: {rules: [ServiceDown], must_fire: []}
operator: {start: 14s}
diagnose: []
resolve:
  - id: declare
    run: declare-restore --as-of backup
  - id: require-tokens
    run: |
      for node in node1 node2 node3; do ssh $node "sed -i '/^auth:/,/enabled/ s/false/true/' /etc/raftkv/config.yaml"; done
  - id: restore
    on: node1
    run: |
      set -e
      tar -xzf /backup/raftkv.tar.gz -C /var/lib/raftkv
      rm -rf /var/lib/raftkv/raft
      chown -R raftkv:raftkv /var/lib/raftkv
      sudo systemctl start raftkv
      kv-leader
  - id: join
    run: for node in node2 node3; do ssh $node "sudo systemctl start raftkv"; done
  - id: failover
    run: |
      set -e
      export TOKEN=$(kv-token node1)
      kv-wait node2 node3
      ssh node1 systemctl stop raftkv
      curl -sS $(kv-leader):8080/keys/canary -H "Authorization: Bearer $TOKEN"
      ssh node1 systemctl start raftkv
    expect: {match: [restored]}
  - id: audit
    run: |
      leader=$(kv-leader)
      curl -s -X POST $leader:8080/admin/snapshot
      curl -s $leader:8080/cluster/remove -d '{"node_id": "none"}' -H 'Authorization: Bearer guessed'
    expect: {match: [unauthorized], no_match: [success]}
recovered: {within: 1m}
must_reach: ['fault:operator.mistake', founded-on-backup, snapshot-installed]
variants:
  safe:
    follows: correction
    in:
      as_built: {fails: [INV-DUR, INV-STEP-AS-EXPECTED], because: AMB-15 AMB-16}
      as_built_seekfix: {fails: [INV-DUR, INV-STEP-AS-EXPECTED], because: AMB-15 AMB-16}
