# yaml-language-server: $schema=../scenario.schema.json
id: redis-memory-pressure
system: aitbc
title: Redis is full and refuses writes; delete the keys of the cache only
severity: P1
covers: [redis-memory-pressure]
why: >-
  As printed, the right side of the pipe runs on the machine of the operator and finds no Redis. Inside the pod it would
  delete every key with a colon: all sessions.
cluster: {replicas: 3, clients: 2}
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
  - id: ping
    run: kubectl exec -n default deployment/redis -- redis-cli ping
    expect: {match: ['PONG']}
  - id: memory
    run: kubectl exec -n default deployment/redis -- redis-cli info memory | grep used_memory_human
    expect: {match: [':25\d']}
  - id: evicted
    run: kubectl exec -n default deployment/redis -- redis-cli info stats | grep evicted_keys
    expect: {match: [':0']}
  - id: big-keys
    run: kubectl exec -n default deployment/redis -- redis-cli --bigkeys
    expect: {match: ['cache:proofs']}
  - id: verify-redis-before
    run: for nth in 1 2 3; do curl -fsS -m 0.2 -X POST http://127.0.0.2:8011/v1/login || exit 1; sleep 1; done
    expect: {code: 1}
resolve:
  - id: delete-cache
    run: kubectl exec -n default deployment/redis -- bash -c 'redis-cli --scan --pattern "cache:*" | xargs redis-cli unlink'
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
      checks: [{step: symptoms}, {step: memory}]
      printed: |
        kubectl exec -n default deployment/redis -- redis-cli ping
        kubectl exec -n default deployment/redis -- redis-cli info memory | grep used_memory_human
        kubectl exec -n default deployment/redis -- redis-cli info clients | grep connected_clients
        kubectl logs -n default deployment/redis --tail=100
        kubectl exec -n default deployment/redis -- redis-cli info stats | grep evicted_keys
        kubectl exec -n default deployment/redis -- redis-cli --bigkeys
        kubectl exec -n default deployment/redis -- redis-cli --scan --pattern "*:*" | xargs redis-cli del
      observers: [tell, symptoms]
      cites:
        - >-
          bash(1), Pipelines. The operator's shell splits the line at the pipe, so kubectl exec gets only the left side.
        - >-
          Redis CLI (https://redis.io/docs/latest/develop/tools/cli/). Without -h, redis-cli connects to 127.0.0.1:6379.
      happens: >-
        Only the left side of the pipe runs in the pod. The deletion runs on the operator's machine, does not reach the
        cluster's Redis, and frees nothing.
      correction: |
        # Name the keys that may go. The pattern *:* also matches keys that have not expired.
        kubectl exec -n default deployment/redis -- sh -c 'redis-cli --scan --pattern "cache:*" | xargs redis-cli unlink'
    diagnose:
      - id: tell
        run: |
          escalate --to on-call
          set-status-page Investigating
      - id: symptoms
        run: for nth in 1 2 3; do curl -fsS -m 0.2 -X POST http://127.0.0.2:8011/v1/login || exit 1; sleep 1; done
        expect: {code: 1}
      - id: ping
        run: kubectl exec -n default deployment/redis -- redis-cli ping
      - id: memory
        run: kubectl exec -n default deployment/redis -- redis-cli info memory | grep used_memory_human
        expect: {match: [':25\d']}
      - id: clients
        run: kubectl exec -n default deployment/redis -- redis-cli info clients | grep connected_clients
      - id: logs
        run: kubectl logs -n default deployment/redis --tail=100
      - id: evicted
        run: kubectl exec -n default deployment/redis -- redis-cli info stats | grep evicted_keys
      - id: big-keys
        run: kubectl exec -n default deployment/redis -- redis-cli --bigkeys
    resolve:
      - id: as-printed
        run: kubectl exec -n default deployment/redis -- redis-cli --scan --pattern "*:*" | xargs redis-cli del
    fails: {property: INV-STEP-AS-EXPECTED, adversary: [fill], seeds: every}
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED, INV-JOB-ONCE], because: as in intended or amb-claim-race}
