# yaml-language-server: $schema=../scenario.schema.json
id: coordinator-pods-stuck-systemd
system: aitbc
title: The coordinator hangs in an active unit; stop and start it
severity: P0
covers: [coordinator-pods-stuck]
why: >-
  Status, journal and health route all look well, so the runbook sees no need for its restart.
cluster: {replicas: 1, clients: 2}
deployment: {platform: systemd}
load: {think_min: 3s, think_max: 7s}
inject:
  - label: hang
    fault: process.workers-hang
    on: {mark: ack, nth: 6, after: '{0..3000 ms}'}
    target: all coordinator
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
  - id: status
    on: coordinator-0
    run: |
      systemctl status aitbc-coordinator-api
      journalctl -u aitbc-coordinator-api -n 50 --no-pager
    expect: {match: ['active \(running\)', 'startup complete']}
  - id: verify-api-before
    run: for nth in 1 2 3; do curl -fsS -m 1 -X POST http://coordinator:8203/v1/jobs || exit 1; done
    expect: {code: 1}
resolve:
  - id: stop-and-start
    on: coordinator-0
    run: |
      systemctl stop aitbc-coordinator-api
      systemctl start aitbc-coordinator-api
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
must_reach: ['alert:PlaybookErrorRateCritical', request-failed]
variants:
  safe:
    follows: correction
    in:
      as_built: {fails: [INV-JOB-ONCE, INV-REDIS-CLASS], because: amb-claim-race or amb-redis-restart-loss at the closing restart}
