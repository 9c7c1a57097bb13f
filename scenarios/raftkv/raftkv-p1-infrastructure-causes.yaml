# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-p1-infrastructure-causes
system: raftkv
title: The clients' network is repaired, and the healthy nodes are left alone
severity: P1
covers: [raftkv-p1-infrastructure-causes]
why: From outside it looks like a complete outage. /ready from inside tells the difference.
cluster: {replicas: 3, clients: 2, heartbeat: 200ms}
load: {think_min: 500ms, think_max: 1s, body_min: 16B, body_max: 32B}
inject:
  - {label: partition, fault: net.partition, on: {mark: ack, nth: 10}, target: all-replicas, params: {shape: clients}}
signals: {rules: [ServiceDown], must_fire: []}
operator: {start: 12s}
diagnose:
  - id: outside
    on: client-0
    run: curl -m 2 http://node1:8080/health
    expect: {code: 28}
  - id: inside
    run: curl -fsS node{1,2,3}:8080/ready
    expect: {no_match: [error]}
resolve:
  - id: repair
    run: |
      escalate --to "network operations"
      mend partition
recovered: {within: 1m}
must_reach: ['fault:net.partition', cluster-formed]
properties: [INV-MARGIN]
variants:
  safe:
    in:
      as_built: {fails: [INV-RECOVERS], because: AMB-55 at the closing restart}
      as_built_seekfix: {fails: [INV-RECOVERS], because: AMB-21 AMB-22 at the closing restart, pinned: 1}
