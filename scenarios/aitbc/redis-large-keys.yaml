# yaml-language-server: $schema=../scenario.schema.json
id: redis-large-keys
system: aitbc
title: Reads of one huge hash block Redis; unlink the key
severity: P2
covers: [redis-large-keys]
why: >-
  Redis has one thread, so every session waits behind the report. The runbook finds the key and has no step for it.
  PONG comes late, but it comes, and the route that is timed never asks Redis.
cluster: {replicas: 3, clients: 2}
load: {think_min: 3s, think_max: 7s}
inject:
  - label: hash
    fault: redis.big-key
    on: {mark: ack, nth: 6, after: '{0..3000 ms}'}
    target: all redis
    params: {elements: 8000000}
signals:
  rules: [PlaybookLatencyCritical, CoordinatorDown]
  must_fire:
    - {id: PlaybookLatencyCritical, within: 3m}
operator: {after_alert: [PlaybookLatencyCritical], reaction: 20s}
diagnose:
  - id: tell
    run: |
      escalate --to on-call
      set-status-page Investigating
  - id: big-keys
    run: kubectl exec -n default deployment/redis -- redis-cli --bigkeys
    expect: {match: ['report:usage']}
  - id: verify-redis-before
    run: for nth in 1 2 3; do curl -fsS -m 0.2 -X POST http://127.0.0.2:8011/v1/login || exit 1; sleep 1; done
    expect: {code: 1}
resolve:
  - id: unlink
    run: kubectl exec -n default deployment/redis -- redis-cli unlink report:usage
    expect: {match: ['^1$']}
  - id: verify-redis
    run: for nth in 1 2 3; do curl -fsS -m 0.2 -X POST http://127.0.0.2:8011/v1/login || exit 1; sleep 1; done
  - id: close
    run: |
      set-status-page Resolved
      post-incident-checklist
    expect: {match: ['\[x\] Service restored']}
gates:
  - {id: level-1, act: escalate, about: on-call, within: 5m}
  - {id: status-page, act: set-status-page, within: 5m}
  - {id: level-2, act: escalate, about: secondary, within: 15m, while_open: true}
  - {id: e-mail, act: post-update, about: e-mail, within: 15m, while_open: true}
  - {id: level-3, act: escalate, about: manager, within: 30m, while_open: true}
recovered: {within: 2m}
must_reach: ['alert:PlaybookLatencyCritical', redis-blocked]
variants:
  safe:
    follows: correction
    in:
      as_built: {fails: [INV-REDIS-CLASS, INV-JOB-ONCE], because: amb-redis-restart-loss at the closing restart or amb-claim-race}
