# yaml-language-server: $schema=../scenario.schema.json
id: coordinator-all-pods-killed
system: aitbc
title: All coordinator pods are killed and find no node; uncordon the nodes, with claims requeued and results retried
severity: P0
covers: [coordinator-all-pods-killed]
why: >-
  Deleted pods come back by themselves, so an outage needs something that keeps them away, and a restart does not
  remove it. CoordinatorDown stays silent, since its targets vanish with the pods. The kill falls between a claim and
  its answer: the product as built never requeues that job.
cluster: {replicas: 3, clients: 2}
load: {think_min: 3s, think_max: 7s}
inject:
  - label: cordon
    fault: operator.mistake
    on: {mark: ack}
    target: all operator
    params:
      script: kubectl cordon node-0 node-1 node-2
  - label: kill
    fault: pod.deleted
    on: {mark: job-claimed, nth: 2}
    target: all coordinator
signals:
  rules: [PlaybookErrorRateCritical, CoordinatorDown, HighErrorRate]
  must_fire:
    - {id: PlaybookErrorRateCritical, within: 3m}
operator: {after_alert: [PlaybookErrorRateCritical], reaction: 20s}
diagnose:
  - id: tell
    run: |
      escalate --to on-call
      set-status-page Investigating
      post-update --channel war-room 'SRE team, engineering manager and CTO are invited'
  - id: pods
    run: kubectl get pods -n default -l app.kubernetes.io/name=coordinator
    expect: {match: ['Pending'], no_match: ['Running']}
  - id: events
    run: kubectl get events -n default --sort-by=.metadata.creationTimestamp | tail -20
    expect: {match: ['FailedScheduling.*unschedulable']}
  - id: verify-api-before
    run: for nth in 1 2 3; do curl -fsS -m 1 -X POST http://127.0.0.2:8011/v1/jobs || exit 1; done
    expect: {code: 1}
resolve:
  - &uncordon
    id: uncordon
    run: |
      kubectl uncordon node-0 node-1 node-2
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
must_reach: ['alert:PlaybookErrorRateCritical', job-requeued]
variants:
  safe:
    in:
      as_built: {fails: [INV-JOB-KEPT, INV-JOB-ONCE], because: amb-inflight-claim or amb-claim-race}
  literal:
    title: The pods come back, and the job that was being claimed stays RUNNING for ever
    instruction: Coordinator API Outage, immediate action 4 (Quick restart)
    grounds:
      symptoms: all endpoints answer 503 or 504, and health checks and job submissions fail
      departs: The operator adds the step uncordon. The job is stranded by the kill, whatever the runbook says.
    guards_off: [requeue, result-retry]
    resolve:
      - id: restart
        run: kubectl rollout restart deployment/coordinator -n default
      - *uncordon
      - id: verify-api
        run: curl -f http://127.0.0.2:8011/v1/health
    fails: {property: INV-JOB-KEPT, adversary: [cordon, kill], seeds: every}
    in:
      as_built: {fails: [INV-JOB-KEPT, INV-JOB-ONCE], because: as in intended or amb-claim-race}
