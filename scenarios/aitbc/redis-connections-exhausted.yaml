# yaml-language-server: $schema=../scenario.schema.json
id: redis-connections-exhausted
system: aitbc
title: A neighbour leaks connections to Redis; restart the neighbour
severity: P1
covers: [redis-connections-exhausted]
why: >-
  Three replicas of a plain deployment are three unrelated servers behind one name. A coordinator that connects to a
  new one finds no session there.
cluster: {replicas: 3, clients: 2}
load: {think_min: 3s, think_max: 7s}
inject:
  - label: leak
    fault: redis.clients-leak
    on: {mark: ack, nth: 6, after: '{0..3000 ms}'}
    target: all redis
  - label: reconnect
    fault: operator.restart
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
    run: kubectl exec -n default deployment/redis -- redis-cli info clients
    expect: {match: ['max number of clients']}
  - id: verify-redis-before
    run: |
      kubectl exec -n default deployment/redis -- redis-cli -e ping || exit 1
      for nth in 1 2 3; do curl -fsS -m 0.2 -X POST http://127.0.0.2:8011/v1/login || exit 1; sleep 1; done
    expect: {code: 1}
resolve:
  - id: restart-neighbour
    run: |
      kubectl rollout restart deployment/reporting -n default
      kubectl rollout status deployment/reporting -n default --timeout=100s
  - id: verify-redis
    run: |
      kubectl exec -n default deployment/redis -- redis-cli -e ping || exit 1
      for nth in 1 2 3; do curl -fsS -m 0.2 -X POST http://127.0.0.2:8011/v1/login || exit 1; sleep 1; done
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
    title: Scale Redis to 3
    instruction: Redis Failure, recovery action 3 (Scale Redis Cluster)
    grounds:
      symptoms: caching fails, sessions are lost or answers are slow
      departs: The operator leaves out recovery actions 1 and 2. That three replicas do not form a cluster is our assumption.
    resolve:
      - id: scale
        run: kubectl scale deployment/redis --replicas=3 -n default
    fails: {property: INV-REDIS-CLASS, adversary: [leak, reconnect], seeds: every}
    in:
      as_built: {fails: [INV-REDIS-CLASS, INV-JOB-ONCE], because: as in intended or amb-claim-race}
