# yaml-language-server: $schema=../scenario.schema.json
id: redis-connections-exhausted-systemd
system: aitbc
title: A neighbour leaks connections to Redis; restart the neighbour's unit
severity: P1
covers: [redis-connections-exhausted]
why: >-
  A restart of Redis frees every connection, and the neighbour takes them again.
cluster: {replicas: 1, clients: 2, restart: on-failure, restart_delay: 5s}
deployment: {platform: systemd}
settings: {chainNodes: 3}
load: {think_min: 3s, think_max: 7s}
inject:
  - label: leak
    fault: redis.clients-leak
    on: {mark: ack, nth: 6, after: '{0..3000 ms}'}
    target: all redis
  - label: reconnect
    fault: process.crash
    on: {mark: 'struck:leak', after: 1s}
    target: all coordinator
signals:
  rules: [CoordinatorAPIRedisDown, PlaybookErrorRateCritical, CoordinatorDown]
  must_fire:
    - {id: CoordinatorAPIRedisDown, within: 150s}
  may_fire: [PlaybookErrorRateCritical]
operator: {after_alert: [CoordinatorAPIRedisDown], reaction: 20s}
diagnose:
  - id: tell
    run: |
      escalate --to on-call
      set-status-page Investigating
  - id: clients
    on: redis-0
    run: redis-cli info clients
    expect: {match: ['max number of clients']}
  - id: verify-redis-before
    on: redis-0
    run: |
      redis-cli -e ping || exit 1
      for nth in 1 2 3; do curl -fsS -m 0.2 -X POST http://coordinator:8203/v1/login || exit 1; sleep 1; done
    expect: {code: 1}
resolve:
  - id: restart-neighbour
    on: reporting-0
    run: |
      systemctl restart reporting
      sleep 2
  - id: verify-redis
    on: redis-0
    run: |
      redis-cli -e ping || exit 1
      for nth in 1 2 3; do curl -fsS -m 0.2 -X POST http://coordinator:8203/v1/login || exit 1; sleep 1; done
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
must_reach: ['alert:CoordinatorAPIRedisDown', redis-clients-exhausted]
variants:
  safe:
    in:
      as_built: {fails: [INV-REDIS-CLASS, INV-JOB-ONCE], because: amb-redis-restart-loss at the closing restart or amb-claim-race}
  literal:
    title: Restart Redis
    instruction: Redis Failure, recovery action 2 (Restart Redis)
    grounds:
      symptoms: caching fails, sessions are lost or answers are slow
      assumes: >-
        It follows a later edition of the runbook, for systemd. A neighbour of our own takes all connections again after the
        restart.
    resolve:
      - id: restart
        on: redis-0
        run: |
          systemctl restart redis
          sleep 2
    fails: {property: INV-RECOVERS, adversary: [leak, reconnect], seeds: every}
    in:
      as_built: {fails: [INV-RECOVERS, INV-REDIS-CLASS, INV-JOB-ONCE], because: as in intended or amb-redis-restart-loss or amb-claim-race}
