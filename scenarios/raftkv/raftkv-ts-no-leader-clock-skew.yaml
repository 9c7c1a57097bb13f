# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-ts-no-leader-clock-skew
system: raftkv
title: A clock that is ten minutes ahead is set; it has cost no election, and the cause is the network
severity: P1
covers: [raftkv-ts-no-leader-clock-skew]
why: Raft's timers are monotonic. Skew harms tokens and expiry, never the lead.
cluster: {replicas: 3, clients: 2, heartbeat: 200ms, restart_delay: 5s}
load: {think_min: 2s, think_max: 3s, body_min: 16B, body_max: 32B}
inject:
  - {label: skew, fault: clock.step, on: {mark: ack, nth: 6}, target: [1], params: {ms: 600000}}
  - label: partition
    fault: net.partition
    on: {mark: 'fault:clock.step', after: 8s}
    target: [0, 1]
    params: {shape: isolate-each}
signals:
  rules: [RaftNoLeader, ServiceDown]
  must_fire: [{id: RaftNoLeader, within: 2m}]
  blind_in: [as_built, as_built_seekfix]
operator: {after_alert: [RaftNoLeader], reaction: 10s, start: 30s}
diagnose:
  - id: leaders
    run: for node in node1 node2 node3; do curl -s -m 2 http://$node:8080/cluster/leader || echo "$node DOWN"; done
    expect: {match: ['"leader":""'], no_match: ['"state":"leader"']}
  - id: clocks
    run: echo apart $(( ($(ssh node2 date +%s) - $(ssh node1 date +%s) + 30) / 60 )) min
    expect: {match: [apart 10 min]}
  - id: same-term
    run: curl -s node1:8080/stats | jq .raft.term
    expect: {match: ['"2"']}
resolve:
  - id: clock
    run: ssh node2 chronyc makestep
  - id: agree
    run: echo apart $(( ($(ssh node2 date +%s) - $(ssh node1 date +%s) + 30) / 60 )) min
    expect: {match: [apart 0 min]}
  - id: repair
    run: |
      escalate --to "network operations"
      mend partition
recovered: {within: 1m}
must_reach: ['fault:net.partition', lease-expired]
variants:
  safe:
    follows: correction
    in:
      as_built: {fails: [INV-RECOVERS], because: AMB-55 at the closing restart}
      as_built_seekfix: {fails: [INV-RECOVERS], because: AMB-21 AMB-22 at the closing restart, pinned: 1}
