# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-alert-raft-no-leader
system: raftkv
title: RaftNoLeader pages when two nodes are dead, and the outage playbook starts them
severity: P1
covers: [raftkv-alert-raft-no-leader]
why: The survivor calls itself healthy and serves old values. Only /ready and the alert tell.
cluster: {replicas: 3, clients: 1, heartbeat: 1s, election_timeout: 5s}
load: {think_min: 4s, think_max: 6s, body_min: 16B, body_max: 32B}
inject:
  - {label: crash, fault: process.crash, on: {mark: ack, nth: 24}, target: [0, 1]}
signals:
  rules: [RaftNoLeader, RaftNoLeaderMended, ServiceDown]
  must_fire: [{id: RaftNoLeader, within: 105s}]
  may_fire: [RaftNoLeaderMended, ServiceDown]
operator: {after_alert: [RaftNoLeader], reaction: 10s}
diagnose:
  - id: leaders
    run: for node in node1 node2 node3; do curl -s -m 2 http://$node:8080/cluster/leader || echo "$node DOWN"; done
    expect: {match: ['"leader":""'], no_match: ['"state":"leader"']}
  - id: trap
    run: curl -s node3:8080/health node3:8080/ready
    expect: {match: [healthy, no leader elected]}
resolve:
  - id: start
    run: |
      ssh node1 "sudo systemctl start raftkv"
      sleep 10
      for node in node2 node3; do ssh $node "sudo systemctl start raftkv"; done
recovered: {within: 2m}
must_reach: ['fault:process.crash', 'alert:RaftNoLeader', 'alert:RaftNoLeaderMended']
variants:
  safe:
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED], because: AMB-36}
      as_built_seekfix: {fails: [INV-STEP-AS-EXPECTED], because: AMB-36}
