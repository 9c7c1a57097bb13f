# yaml-language-server: $schema=../scenario.schema.json
id: coordinator-redis-unreachable
system: aitbc
title: The coordinators cannot reach Redis; restore their egress policy
severity: P2
covers: [coordinator-redis-unreachable]
why: >-
  The API answers without Redis, only slowly. The runbook's check needs a redis-cli that the coordinator's image
  lacks, so it stays red after the repair.
cluster: {replicas: 3, clients: 2}
load: {think_min: 3s, think_max: 7s}
inject:
  - label: policy
    fault: operator.mistake
    on: {mark: ack, nth: 6, after: '{0..3000 ms}'}
    target: all operator
    params:
      script: kubectl delete networkpolicy coordinator-to-redis
signals:
  rules: [CoordinatorAPIRedisDown, PlaybookLatencyCritical, CoordinatorDown]
  must_fire:
    - {id: CoordinatorAPIRedisDown, within: 2m}
  may_fire: [PlaybookLatencyCritical]
operator: {after_alert: [CoordinatorAPIRedisDown], reaction: 20s}
diagnose:
  - id: tell
    run: |
      escalate --to on-call
      set-status-page Investigating
  - id: path
    run: kubectl exec -n default deployment/coordinator -- nc -z -w 3 redis 6379
    expect: {code: 1}
  - id: ping
    run: kubectl exec -n default deployment/redis -- redis-cli ping
    expect: {match: ['PONG']}
  - id: verify-redis-before
    run: for nth in 1 2 3; do curl -fsS -m 0.2 -X POST http://127.0.0.2:8011/v1/login || exit 1; sleep 1; done
    expect: {code: 1}
resolve:
  - &restore-policy
    id: restore-policy
    run: kubectl apply -f /srv/manifests/coordinator-to-redis.json
    expect: {match: ['created']}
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
must_reach: ['alert:CoordinatorAPIRedisDown', redis-failed]
variants:
  safe:
    guards_off: [pod-tools]
    in:
      as_built: {fails: [INV-REDIS-CLASS, INV-JOB-ONCE], because: amb-redis-restart-loss at the closing restart or amb-claim-race}
  literal:
    title: Verify with redis-cli in the coordinator's pod
    instruction: Redis Failure, Verification
    grounds:
      symptoms: caching fails, sessions are lost or answers are slow
      assumes: The coordinator's image has no redis-cli. We do not know the image that is deployed.
    guards_off: [pod-tools]
    resolve:
      - *restore-policy
      - id: verify-redis
        run: kubectl exec -n default deployment/coordinator -- redis-cli -h redis ping
        expect: {code: 126, match: ['not found']}
    fails: {property: INV-VERIFY, adversary: [policy], seeds: every}
    in:
      as_built: {fails: [INV-VERIFY, INV-JOB-ONCE], because: as in intended or amb-claim-race}
