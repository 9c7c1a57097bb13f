# yaml-language-server: $schema=../scenario.schema.json
id: redis-memory-pressure-systemd
system: aitbc
title: Redis on its host is full; delete the keys of the cache only
severity: P1
covers: [redis-memory-pressure]
why: >-
  Here both sides of the pipe reach the same Redis, so the step works as printed and deletes all sessions.
cluster: {replicas: 1, clients: 2}
deployment: {platform: systemd}
load: {think_min: 3s, think_max: 7s}
inject:
  - label: fill
    fault: redis.cache-fills
    on: {mark: ack, nth: 6, after: '{0..3000 ms}'}
    target: all redis
signals:
  rules: [PlaybookMemoryCritical, CoordinatorAPIRedisDown]
  must_fire:
    - {id: PlaybookMemoryCritical, within: 2m}
operator: {after_alert: [PlaybookMemoryCritical], reaction: 20s}
diagnose:
  - id: tell
    run: |
      escalate --to on-call
      set-status-page Investigating
  - id: memory
    on: redis-0
    run: redis-cli info memory | grep used_memory_human
    expect: {match: [':25\d']}
  - id: verify-redis-before
    run: for nth in 1 2 3; do curl -fsS -m 0.2 -X POST http://coordinator:8203/v1/login || exit 1; sleep 1; done
    expect: {code: 1}
resolve:
  - id: delete-cache
    on: redis-0
    run: redis-cli --scan --pattern "cache:*" | xargs redis-cli unlink
  - id: verify-redis
    run: for nth in 1 2 3; do curl -fsS -m 0.2 -X POST http://coordinator:8203/v1/login || exit 1; sleep 1; done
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
must_reach: ['alert:PlaybookMemoryCritical', redis-out-of-memory]
variants:
  safe:
    in:
      as_built: {fails: [INV-REDIS-CLASS, INV-JOB-ONCE], because: amb-redis-restart-loss at the closing restart or amb-claim-race}
  literal:
    title: Clear "expired" keys
    instruction: Redis Failure, recovery action 1 (Clear Expired Keys)
    grounds:
      symptoms: caching fails, sessions are lost or answers are slow
      observers: [tell, memory, verify-redis-before]
      printed: |
        kubectl exec -n default deployment/redis -- redis-cli --scan --pattern "*:*" | xargs redis-cli del
    resolve:
      - id: clear
        on: redis-0
        run: redis-cli --scan --pattern "*:*" | xargs redis-cli del
    fails: {property: INV-REDIS-CLASS, adversary: [fill], seeds: every}
    in:
      as_built: {fails: [INV-REDIS-CLASS, INV-JOB-ONCE], because: as in intended or amb-claim-race}
