# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-alert-service-down
system: raftkv
title: ServiceDown pages for a dead follower, which is restarted
severity: P2
covers: [raftkv-alert-service-down]
why: The lead has left node1 earlier, as it has in any cluster of some age. A member must start all the same.
cluster: {replicas: 3, clients: 1, heartbeat: 1s, election_timeout: 5s}
load: {think_min: 4s, think_max: 6s, body_min: 16B, body_max: 32B}
inject:
  - {label: failover, fault: net.partition, on: {mark: ack, nth: 2}, target: [0], for: 35s}
  - {label: crash, fault: process.crash, on: {mark: 'fault:net.partition', after: 45s}, target: backup 1}
signals: {rules: [ServiceDown], must_fire: [{id: ServiceDown, within: 210s}]}
operator: {after_alert: [ServiceDown], reaction: 10s}
diagnose:
  - id: find
    run: for node in node1 node2 node3; do curl -s -m 2 $node:8080/health >/dev/null || echo $node; done | tee failed
    expect: {match: ['^node[23]$']}
resolve:
  - id: restart
    run: ssh $(cat failed) "sudo systemctl restart raftkv"
  - id: logs
    run: ssh $(cat failed) journalctl -u raftkv -n 100
    expect: {match: [panic]}
recovered: {within: 1m}
must_reach: ['fault:process.crash', 'alert:ServiceDown']
properties: [INV-MARGIN, INV-EVIDENCE]
variants:
  safe:
    in:
      as_built: {fails: [INV-RECOVERS], because: AMB-55}
      as_built_seekfix: {fails: [INV-RECOVERS], because: AMB-22}
