# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-p2-no-new-leader
system: raftkv
title: The survivors of a dead leader cannot reach each other, and restarting the dead node gives a majority
severity: P2
covers: [raftkv-p2-no-new-leader]
why: Two running nodes are a majority only together. Nobody is bootstrapped.
cluster: {replicas: 3, clients: 2, heartbeat: 200ms, restart_delay: 5s}
load: {think_min: 2s, think_max: 3s, body_min: 16B, body_max: 32B}
inject:
  - {label: crash, fault: process.crash, on: {mark: ack, nth: 10}, target: [0]}
  # The partition ends by itself, well after the repair.
  - {label: partition, fault: net.partition, on: {mark: ack, nth: 10}, target: [1], for: 135s}
signals:
  rules: [RaftNoLeader, ServiceDown]
  must_fire: [{id: RaftNoLeader, within: 110s}]
  may_fire: [ServiceDown]
  blind_in: [as_built, as_built_seekfix]
operator: {after_alert: [RaftNoLeader], reaction: 10s, start: 30s}
diagnose:
  - id: leaders
    run: for node in node1 node2 node3; do curl -s -m 2 http://$node:8080/cluster/leader || echo "$node DOWN"; done
    expect: {match: ['"leader":""'], no_match: ['"state":"leader"']}
  - id: link
    on: node2
    run: nc -z -w 2 node3 7000
    expect: {code: 1}
resolve:
  - id: restart
    run: ssh node1 "sudo systemctl restart raftkv"
  - id: leader
    run: kv-leader; curl -s -m 2 http://node2:8080/cluster/leader || echo node2 is out of reach
    expect: {match: ['^node[13]$', '"leader":""|out of reach']}
recovered: {within: 3m}
must_reach: ['fault:net.partition', wal-replayed]
variants:
  safe:
    in:
      as_built: {fails: [INV-RECOVERS, INV-STEP-AS-EXPECTED], because: AMB-55}
      as_built_seekfix: {fails: [INV-RECOVERS], because: AMB-21 AMB-22 at the closing restart, pinned: 1}
