# yaml-language-server: $schema=../scenario.schema.json
id: coordinator-pods-stuck
system: aitbc
title: One coordinator hangs behind green probes; delete that pod by name
severity: P0
covers: [coordinator-pods-stuck]
why: >-
  The probes ask a route that needs no worker, so the hung pod keeps its third of the requests. The selector of the
  runbook takes the two healthy pods with it.
cluster: {replicas: 3, clients: 2}
load: {think_min: 3s, think_max: 7s}
inject:
  - label: hang
    fault: process.workers-hang
    on: {mark: ack, nth: 6, after: '{0..3000 ms}'}
    target: any coordinator
signals:
  rules: [PlaybookErrorRateCritical, PlaybookLatencyCritical, CoordinatorDown]
  must_fire:
    - {id: PlaybookErrorRateCritical, within: 2m}
  may_fire: [PlaybookLatencyCritical]
operator: {after_alert: [PlaybookErrorRateCritical], reaction: 20s}
diagnose:
  - id: tell
    run: |
      escalate --to on-call
      set-status-page Investigating
      post-update --channel war-room 'SRE team, engineering manager and CTO are invited'
  - id: pods
    run: kubectl get pods -n default -l app.kubernetes.io/name=coordinator
    expect: {match: ['Running'], no_match: ['0/1']}
  - id: which
    run: |
      for pod in $(kubectl get pods -n default -l app.kubernetes.io/name=coordinator -o jsonpath='{.items[*].metadata.name}'); do
        kubectl exec -n default $pod -- curl -s -m 2 -o /dev/null localhost:8011/v1/marketplace/offers || echo $pod
      done | tee /tmp/stuck | wc -l
    expect: {match: ['^1$']}
  - id: verify-api-before
    run: for nth in 1 2 3; do curl -fsS -m 1 -X POST http://127.0.0.2:8011/v1/jobs || exit 1; done
    expect: {code: 1}
resolve:
  - id: delete-by-name
    run: |
      kubectl delete pod -n default $(cat /tmp/stuck)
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
  - {id: war-room, act: post-update, about: war-room, within: 5m}
  - {id: level-2, act: escalate, about: secondary, within: 15m, while_open: true}
  - {id: e-mail, act: post-update, about: e-mail, within: 15m, while_open: true}
  - {id: level-3, act: escalate, about: manager, within: 30m, while_open: true}
  - {id: twitter, act: post-update, about: twitter, within: 30m, while_open: true}
  - {id: level-4, act: escalate, about: CTO, within: 1h, while_open: true}
recovered: {within: 2m}
must_reach: ['alert:PlaybookErrorRateCritical', request-failed, pod-ready]
variants:
  safe:
    in:
      as_built: {fails: [INV-JOB-KEPT, INV-JOB-ONCE, INV-REDIS-CLASS], because: amb-inflight-claim or amb-result-not-retried or amb-claim-race or amb-redis-restart-loss at the closing restart}
  literal:
    title: Force-delete by label
    instruction: Coordinator API Outage, recovery action 2 (Manual Pod Deletion)
    grounds:
      symptoms: all endpoints answer 503 or 504, and health checks and job submissions fail
      departs: >-
        Only one of three pods hangs, which is not the complete outage that the section is for. The operator also leaves out
        the rolling restart that comes first.
    resolve:
      - id: force-delete
        run: kubectl delete pods -n default -l app.kubernetes.io/name=coordinator --force --grace-period=0
    fails: {property: INV-AVAIL, adversary: [hang], seeds: every}
    in:
      as_built: {fails: [INV-JOB-KEPT, INV-AVAIL, INV-JOB-ONCE], because: amb-inflight-claim or amb-result-not-retried or as in intended or amb-claim-race}
