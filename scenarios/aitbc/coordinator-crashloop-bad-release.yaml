# yaml-language-server: $schema=../scenario.schema.json
id: coordinator-crashloop-bad-release
system: aitbc
title: A bad release crashes in a loop; roll back without restarting first
severity: P0
covers: [coordinator-crashloop-bad-release]
why: >-
  The runbook's quick restart writes a new revision of the bad image, and the undo after it returns to the revision
  before: the same image.
cluster: {replicas: 3, clients: 2}
load: {think_min: 3s, think_max: 7s}
inject:
  - label: release
    fault: release.bad
    on: {mark: ack, nth: 6, after: '{0..3000 ms}'}
    target: all coordinator
    params: {defect: crash}
signals:
  rules: [CoordinatorDown, PlaybookErrorRateCritical]
  must_fire:
    - {id: CoordinatorDown, within: 3m}
    - {id: PlaybookErrorRateCritical, within: 3m}
operator: {after_alert: [CoordinatorDown], reaction: 20s}
diagnose:
  - id: tell
    run: |
      escalate --to on-call
      set-status-page Investigating
      post-update --channel war-room 'SRE team, engineering manager and CTO are invited'
  - id: pods
    run: kubectl get pods -n default -l app.kubernetes.io/name=coordinator
    expect: {match: ['CrashLoopBackOff']}
  - id: events
    run: kubectl get events -n default --sort-by=.metadata.creationTimestamp | tail -20
    expect: {match: ['Back-off restarting']}
  - id: describe
    run: kubectl describe pod -n default -l app.kubernetes.io/name=coordinator
    expect: {match: ['Reason: +Error']}
  - id: last-words
    run: kubectl logs -n default deployment/coordinator --previous --tail=100
    expect: {match: ['KeyError']}
  - id: revisions
    run: kubectl rollout history deployment/coordinator -n default
    expect: {match: ['v1\.4\.2']}
  - id: verify-api-before
    run: for nth in 1 2 3; do curl -fsS -m 1 -X POST http://127.0.0.2:8011/v1/jobs || exit 1; done
    expect: {code: 1}
resolve:
  - id: roll-back
    run: |
      kubectl rollout undo deployment/coordinator -n default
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
must_reach: ['alert:CoordinatorDown', pod-backs-off, pod-ready]
variants:
  safe:
    in:
      as_built: {fails: [INV-JOB-KEPT, INV-REDIS-CLASS, INV-JOB-ONCE], because: amb-inflight-claim or amb-result-not-retried or amb-redis-restart-loss at the closing restart or amb-claim-race}
  literal:
    title: Restart, then undo, which keeps the bad image
    instruction: Coordinator API Outage, recovery action 3 (Rollback Deployment)
    resolve:
      - id: restart
        run: kubectl rollout restart deployment/coordinator -n default
      - id: roll-back
        run: kubectl rollout undo deployment/coordinator -n default
        expect: {match: ['rolled back']}
    fails: {property: INV-RECOVERS, adversary: [release], seeds: every}
    in:
      as_built: {fails: [INV-RECOVERS, INV-JOB-ONCE], because: as in intended or amb-claim-race}
