# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-escalation-ladder
system: raftkv
title: An outage that lasts is escalated 15 and 30 minutes after the page
severity: P1
covers: [raftkv-escalation-ladder]
why: The times of the ladder are deadlines, counted from the page. The last level has until the hour is over.
cluster: {replicas: 3, clients: 1, heartbeat: 1s, election_timeout: 5s, restart_delay: 5s}
load: {think_min: 20s, think_max: 30s, body_min: 16B, body_max: 32B}
inject:
  - {label: power, fault: host.down, on: {mark: ack, nth: 2}, target: all-replicas, params: {mode: mix}}
signals: {rules: [ServiceDown], must_fire: [{id: ServiceDown, within: 165s}]}
operator: {after_alert: [ServiceDown], reaction: 10s}
diagnose: []
resolve:
  - id: level-1
    run: ack-alert ServiceDown; sleep 14m
    timeout: 15m
  - id: level-2
    run: escalate --to "senior engineer"
  - id: attempts
    run: sleep 15m
    timeout: 1h
  - id: level-3
    run: escalate --to "engineering manager"
  - id: repair
    run: sleep 2m; mend power
gates:
  - {id: on-call, act: ack-alert, within: 1m}
  - {id: senior, act: escalate, about: senior engineer, within: 15m, while_open: true}
  - {id: manager, act: escalate, about: engineering manager, within: 30m, while_open: true}
recovered: {within: 1h}
must_reach: ['fault:host.down', 'alert:ServiceDown']
variants:
  safe:
    in:
      as_built: {fails: [INV-RECOVERS], because: AMB-21 AMB-22}
      as_built_seekfix: {fails: [INV-RECOVERS], because: AMB-21 AMB-22}
