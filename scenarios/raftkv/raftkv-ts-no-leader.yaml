# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-ts-no-leader
system: raftkv
title: A cluster without a leader has one node cut off and one dead, and starting the dead one brings a leader back
severity: P1
covers: [raftkv-ts-no-leader]
why: The list of nodes is the configuration, and says nothing about who runs.
cluster: {replicas: 3, clients: 2, heartbeat: 200ms, restart_delay: 5s}
load: {think_min: 2s, think_max: 3s, body_min: 16B, body_max: 32B}
inject:
  # The partition ends by itself, well after the repair.
  - {label: partition, fault: net.partition, on: {mark: ack, nth: 10}, target: [1], for: 135s}
  - {label: crash, fault: process.crash, on: {mark: ack, nth: 10}, target: [2]}
signals:
  rules: [RaftNoLeader, ServiceDown]
  must_fire: [{id: RaftNoLeader, within: 110s}]
  may_fire: [ServiceDown]
  blind_in: [as_built, as_built_seekfix]
operator: {after_alert: [RaftNoLeader], reaction: 10s, start: 30s}
diagnose:
  - id: nodes
    run: curl http://node1:8080/cluster/nodes
    expect: {match: ['"count":3']}
  - id: leaders
    run: for node in node1 node2 node3; do curl -s -m 2 http://$node:8080/cluster/leader || echo "$node DOWN"; done
    expect: {match: ['"leader":""'], no_match: ['"state":"leader"']}
  - id: elections
    on: node1
    run: sudo journalctl -u raftkv | grep -i "leader\|election\|vote"
    expect: {match: [election]}
resolve:
  - id: start
    run: ssh node3 "sudo systemctl start raftkv"
  - id: leader
    run: kv-leader; curl -s -m 2 http://node2:8080/cluster/leader || echo node2 is out of reach
    expect: {match: ['^node[13]$', '"leader":""|out of reach']}
recovered: {within: 3m}
must_reach: ['fault:process.crash', lease-expired]
variants:
  safe:
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED], because: AMB-55}
      as_built_seekfix: {fails: [INV-STEP-AS-EXPECTED], because: AMB-21 AMB-22}
