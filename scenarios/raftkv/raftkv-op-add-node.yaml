# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-op-add-node
system: raftkv
title: Two nodes are added one after the other, and the five survive the loss of two
severity: P4
covers: [raftkv-op-add-node]
why: Four voters bear no more failures than three, and can split evenly.
cluster: {replicas: 3, clients: 2, heartbeat: 200ms, spares: 2}
settings: {voters: 5}
load: {think_min: 500ms, think_max: 1s, body_min: 16B, body_max: 32B}
inject:
  - {label: traffic, fault: load.write, on: {mark: ack, nth: 5}, target: all client, params: {thinkUs: 500ms}}
  - {label: partition, fault: net.partition, on: {mark: 'operator:survive'}, target: [1, 2]}
signals: {rules: [ServiceDown], must_fire: []}
operator: {start: 6s}
diagnose: []
resolve:
  - id: add-node4
    on: node4
    run: |
      sudo cp kvstore /usr/local/bin/
      sudo mkdir -p /var/lib/raftkv
      cat <<EOF | sudo tee /etc/raftkv/config.yaml
      raft:
        enabled: true
        node_id: "node4"
        raft_addr: "node4:7000"
        join_addr: "http://node1:8080"
      EOF
      sudo systemctl start raftkv
      kv-wait node4
  - id: add-node5
    on: node5
    run: |
      sudo cp kvstore /usr/local/bin/
      sudo mkdir -p /var/lib/raftkv
      cat <<EOF | sudo tee /etc/raftkv/config.yaml
      raft:
        enabled: true
        node_id: "node5"
        raft_addr: "node5:7000"
        join_addr: "http://node1:8080"
      EOF
      sudo systemctl start raftkv
      kv-wait node5
  - id: verify
    run: sleep 1; curl http://node1:8080/cluster/nodes
    expect: {match: ['"count":5'], no_match: [Nonvoter]}
  - id: survive
    run: |
      set -e
      sleep 2
      leader=$(kv-leader)
      curl -fsS -X PUT $leader:8080/keys/probe -d written
      mend partition
recovered: {within: 40s}
must_reach: ['fault:net.partition', membership-committed]
variants:
  safe:
    follows: correction
    in:
      as_built: {fails: [INV-RECOVERS], because: AMB-55 at the closing restart}
      as_built_seekfix: {fails: [INV-RECOVERS], because: AMB-21 AMB-22 at the closing restart, pinned: 1}
