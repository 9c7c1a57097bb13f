# yaml-language-server: $schema=../scenario.schema.json
id: coordinator-resource-starved
system: aitbc
title: The coordinators are starved at the autoscaler's maximum; raise that maximum
severity: P1
covers: [coordinator-resource-starved]
why: >-
  The autoscaler already runs six pods. Scaling "up" to five takes one away in the middle of the overload, and the
  autoscaler puts it back.
cluster: {replicas: 3, clients: 2}
load: {think_min: 3s, think_max: 7s}
settings: {autoscaleMax: 6}
inject:
  - label: surge
    fault: load.surge
    on: {mark: ack, nth: 6, after: '{0..3000 ms}'}
    target: all coordinator
    params: {milliCpu: 6600}
signals:
  rules: [PlaybookLatencyCritical, PlaybookErrorRateCritical, CoordinatorDown]
  must_fire:
    - {id: PlaybookLatencyCritical, within: 2m}
  may_fire: [PlaybookErrorRateCritical]
operator: {after_alert: [PlaybookLatencyCritical], reaction: 20s}
diagnose:
  - id: tell
    run: |
      escalate --to on-call
      set-status-page Investigating
  - id: top
    run: kubectl top pods -n default -l app.kubernetes.io/name=coordinator
    expect: {match: ['1000m']}
  - id: autoscaler
    run: kubectl get hpa coordinator -n default
    expect: {match: [' 3 +6 +6 ']}
  - id: verify-api-before
    run: for nth in 1 2 3; do curl -fsS -m 1 -X POST http://127.0.0.2:8011/v1/jobs || exit 1; done
    expect: {code: 1}
resolve:
  - id: raise-maximum
    run: |
      kubectl patch hpa coordinator -n default -p '{"spec":{"maxReplicas":9}}'
      kubectl scale deployment/coordinator --replicas=9 -n default
      kubectl rollout status deployment/coordinator -n default --timeout=100s
  - id: verify-api
    run: for nth in 1 2 3; do curl -fsS -m 1 -X POST http://127.0.0.2:8011/v1/jobs || exit 1; done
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
must_reach: ['alert:PlaybookLatencyCritical', cpu-throttled, request-slow]
variants:
  safe:
    in:
      as_built: {fails: [INV-REDIS-CLASS, INV-JOB-ONCE], because: amb-redis-restart-loss at the closing restart or amb-claim-race}
  literal:
    title: Scale to 5, from 6
    instruction: Coordinator API Outage, recovery action 1 (Scale Up)
    grounds:
      symptoms: all endpoints answer 503 or 504, and health checks and job submissions fail
      assumes: An autoscaler already runs six pods. The operator has seen that, and still types the example's five.
    resolve:
      - id: scale
        run: kubectl scale deployment/coordinator --replicas=5 -n default
      - id: no-fewer-pods
        run: kubectl get deployment/coordinator -n default -o jsonpath='{.spec.replicas}'
        expect: {match: ['^6$']}
    fails: {property: INV-STEP-AS-EXPECTED, adversary: [surge], seeds: every}
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED, INV-JOB-ONCE], because: as in intended or amb-claim-race}
