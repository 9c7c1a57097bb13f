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
    grounds:
      symptoms: all endpoints answer 503 or 504, and health checks and job submissions fail
      checks: [{step: symptoms}, {step: pods}]
      printed: |
        kubectl get pods -n default -l app.kubernetes.io/name=coordinator
        kubectl get events -n default --sort-by=.metadata.creationTimestamp | tail -20
        kubectl describe pod -n default -l app.kubernetes.io/name=coordinator
        kubectl rollout restart deployment/coordinator -n default
        kubectl logs -n default deployment/coordinator --tail=100
        kubectl top pods -n default -l app.kubernetes.io/name=coordinator
        kubectl exec -n default deployment/coordinator -- nc -z postgresql 5432
        kubectl exec -n default deployment/coordinator -- redis-cli -h redis ping
        kubectl rollout undo deployment/coordinator -n default
      observers: [tell, symptoms, revisions]
      cites:
        - >-
          Kubernetes, Deployments, Rolling Back a Deployment
          (https://kubernetes.io/docs/concepts/workloads/controllers/deployment/#rolling-back-a-deployment). Every change of
          the pod template makes a revision, and undo returns to the previous one. kubectl rollout restart changes an
          annotation of the template.
      happens: >-
        After a bad release, the quick restart of immediate action 4 makes a new revision with the same image. The rollback
        then returns to the revision before it, which is the bad release, and the outage goes on.
      correction: |
        kubectl rollout history deployment/coordinator -n default
        kubectl rollout undo deployment/coordinator -n default --to-revision=LAST_GOOD_REVISION
    diagnose:
      - id: tell
        run: |
          escalate --to on-call
          set-status-page Investigating
          post-update --channel war-room 'SRE team, engineering manager and CTO are invited'
      - id: symptoms
        run: |
          curl -fsS -m 1 http://127.0.0.2:8011/v1/health || echo health check fails
          curl -fsS -m 1 -X POST http://127.0.0.2:8011/v1/jobs || echo submission fails
        expect: {match: [health check fails, submission fails]}
      - id: pods
        run: kubectl get pods -n default -l app.kubernetes.io/name=coordinator
        expect: {match: ['CrashLoopBackOff']}
      - id: events
        run: kubectl get events -n default --sort-by=.metadata.creationTimestamp | tail -20
      - id: describe
        run: kubectl describe pod -n default -l app.kubernetes.io/name=coordinator
    resolve:
      - id: restart
        run: kubectl rollout restart deployment/coordinator -n default
      - id: logs
        run: kubectl logs -n default deployment/coordinator --tail=100
      - id: top
        run: kubectl top pods -n default -l app.kubernetes.io/name=coordinator
      - id: database
        run: kubectl exec -n default deployment/coordinator -- nc -z postgresql 5432
        expect: {code: 1}
      - id: redis
        run: kubectl exec -n default deployment/coordinator -- redis-cli -h redis ping
        expect: {code: 1}
      # Recovery actions 1 and 2 are for pods that are starved or stuck, which these are not.
      - id: roll-back
        run: kubectl rollout undo deployment/coordinator -n default
        expect: {match: ['rolled back']}
      - id: revisions
        run: kubectl rollout history deployment/coordinator -n default
    fails: {property: INV-RECOVERS, adversary: [release], seeds: every}
    in:
      as_built: {fails: [INV-RECOVERS, INV-JOB-ONCE], because: as in intended or amb-claim-race}
