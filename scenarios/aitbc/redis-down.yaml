# yaml-language-server: $schema=../scenario.schema.json
id: redis-down
system: aitbc
title: Redis is down; restart it, with an append-only file
severity: P1
covers: [redis-down]
why: >-
  Redis is not only a cache here. Without persistence it comes back empty, and every tenant is logged out.
cluster: {replicas: 3, clients: 2}
load: {think_min: 3s, think_max: 7s}
inject:
  - label: crash
    fault: pod.crashed-again
    on: {mark: ack, nth: 6, after: '{0..3000 ms}'}
    target: all redis
signals:
  rules: [CoordinatorAPIRedisDown, CoordinatorDown]
  must_fire:
    - {id: CoordinatorAPIRedisDown, within: 2m}
operator: {after_alert: [CoordinatorAPIRedisDown], reaction: 20s}
diagnose:
  - id: tell
    run: |
      escalate --to on-call
      set-status-page Investigating
  - id: ping
    run: kubectl exec -n default deployment/redis -- redis-cli ping
    expect: {code: 1, match: ['container not found']}
  - id: describe
    run: kubectl describe pod -n default -l app.kubernetes.io/name=redis
    expect: {match: ['OOMKilled']}
  - id: verify-redis-before
    run: for nth in 1 2 3; do curl -fsS -m 0.2 -X POST http://127.0.0.2:8011/v1/login || exit 1; sleep 1; done
    expect: {code: 1}
resolve:
  - &restart
    id: restart
    run: |
      kubectl rollout restart deployment/redis -n default
      kubectl rollout status deployment/redis -n default --timeout=100s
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
must_reach: ['alert:CoordinatorAPIRedisDown', redis-failed, pod-ready]
variants:
  safe:
    in:
      as_built: {fails: [INV-REDIS-CLASS, INV-JOB-ONCE], because: amb-redis-restart-loss or amb-claim-race}
  literal:
    title: Restart a Redis that keeps nothing
    instruction: Redis Failure, recovery action 2 (Restart Redis)
    grounds:
      symptoms: caching fails, sessions are lost or answers are slow
      assumes: >-
        Redis keeps nothing on disk. The crash loses the sessions before any step, and the runbook lists that loss as a
        symptom.
    guards_off: [redis-persistence]
    resolve:
      - *restart
    fails: {property: INV-REDIS-CLASS, adversary: [crash], seeds: every}
    in:
      as_built: {fails: [INV-REDIS-CLASS, INV-JOB-ONCE], because: as in intended or amb-claim-race}
