# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-ts-no-leader-insufficient-nodes
system: raftkv
title: Three of five nodes are dead, and are started until a majority runs
severity: P1
covers: [raftkv-ts-no-leader-insufficient-nodes]
why: The majority is counted over the configured voters.
cluster: {replicas: 5, clients: 2, heartbeat: 200ms, restart_delay: 5s}
load: {think_min: 2s, think_max: 3s, body_min: 16B, body_max: 32B}
inject:
  - {label: crash, fault: process.crash, on: {mark: ack, nth: 10}, target: [0, 3, 4]}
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
  - id: needed
    run: curl -s node2:8080/cluster/nodes | jq '.count / 2 + 1 | floor'
    expect: {match: ['^3$']}
resolve:
  - id: majority
    run: ssh node4 systemctl start raftkv && kv-leader
  - id: rest
    run: for node in node1 node5; do ssh $node systemctl start raftkv; done
recovered: {within: 1m}
must_reach: ['fault:process.crash', leader-elected]
variants:
  safe:
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED], because: AMB-22}
      as_built_seekfix: {fails: [INV-STEP-AS-EXPECTED], because: AMB-22}
