# yaml-language-server: $schema=../scenario.schema.json
id: coordinator-all-pods-killed-systemd
system: aitbc
title: The coordinator is killed and its unit stays down; restart it, with claims requeued and results retried
severity: P0
covers: [coordinator-all-pods-killed]
why: >-
  An outage needs a unit that does not restart by itself. The kill falls between a claim and its answer: the product
  as built never requeues that job.
cluster: {replicas: 1, clients: 2}
deployment: {platform: systemd}
settings: {chainNodes: 3}
load: {think_min: 3s, think_max: 7s}
inject:
  - label: kill
    fault: process.crash
    on: {mark: job-claimed, nth: 2}
    target: all coordinator
signals:
  rules: [PlaybookErrorRateCritical, CoordinatorDown, HighErrorRate]
  must_fire:
    - {id: PlaybookErrorRateCritical, within: 3m}
    - {id: CoordinatorDown, within: 2m}
operator: {after_alert: [PlaybookErrorRateCritical], reaction: 20s}
diagnose:
  - id: tell
    run: |
      escalate --to on-call
      set-status-page Investigating
      post-update --channel war-room 'SRE team, engineering manager and CTO are invited'
  - id: status
    on: coordinator-0
    run: systemctl status aitbc-coordinator-api
    expect: {code: 3, match: ['failed']}
  - id: verify-api-before
    run: for nth in 1 2 3; do curl -fsS -m 1 -X POST http://coordinator:8203/v1/jobs || exit 1; done
    expect: {code: 1}
resolve:
  - id: restart
    on: coordinator-0
    run: systemctl restart aitbc-coordinator-api
  - id: verify-api
    run: for nth in 1 2 3; do curl -fsS -m 1 -X POST http://coordinator:8203/v1/jobs || exit 1; done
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
    title: The unit comes back, and the job that was being claimed stays RUNNING
    instruction: Coordinator API Outage, immediate action 4 (Quick restart)
    grounds:
      symptoms: all endpoints answer 503 or 504, and health checks and job submissions fail
      assumes: >-
        It follows a later edition of the runbook, for systemd. The kill falls between a claim and its answer, and strands the
        job whatever the operator does.
    guards_off: [requeue, result-retry]
    resolve:
      - id: restart
        on: coordinator-0
        run: systemctl restart aitbc-coordinator-api
      - id: verify-api
        on: coordinator-0
        run: |
          curl -f http://localhost:8203/health &&
            curl -X GET http://localhost:8203/v1/jobs -H "X-API-Key: test-key"
    fails: {property: INV-JOB-KEPT, adversary: [kill], seeds: every}
    in:
      as_built: {fails: [INV-JOB-KEPT, INV-JOB-ONCE], because: as in intended or amb-claim-race}
