# yaml-language-server: $schema=../scenario.schema.json
id: database-crashed-systemd
system: aitbc
title: The primary has crashed; restart its unit
severity: P0
covers: [database-crashed]
why: >-
  A restart in place loses nothing. The runbook's promotion is only for a primary that has failed for good: here it
  would make a second primary.
cluster: {replicas: 1, clients: 2}
deployment: {platform: systemd}
load: {think_min: 3s, think_max: 7s}
inject:
  - label: crash
    fault: process.crash
    on: {mark: ack, nth: 6, after: '{0..3000 ms}'}
    target: all postgresql
    params: {cause: oom-kill}
signals:
  rules: [PlaybookServiceDown, PlaybookErrorRateCritical, CoordinatorDown]
  must_fire:
    - {id: PlaybookServiceDown, within: 2m}
    - {id: PlaybookErrorRateCritical, within: 2m}
operator: {after_alert: [PlaybookServiceDown], reaction: 20s}
diagnose:
  - id: tell
    run: |
      escalate --to on-call
      set-status-page Investigating
      post-update --channel war-room 'SRE team, engineering manager and CTO are invited'
  - id: status
    on: postgresql-0
    run: systemctl status postgresql
    expect: {code: 3, match: ['oom-kill']}
  - id: verify-database-before
    run: curl -fsS -m 1 --retry 3 --retry-delay 1 -X POST http://coordinator:8203/v1/jobs || exit 1
    expect: {code: 1}
resolve:
  - &restart
    id: restart
    on: postgresql-0
    run: |
      systemctl restart postgresql
      sleep 10
  - id: verify-database
    run: curl -fsS -m 1 --retry 3 --retry-delay 1 -X POST http://coordinator:8203/v1/jobs || exit 1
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
recovered: {within: 3m}
must_reach: ['alert:PlaybookServiceDown', postgres-recovered]
variants:
  safe:
    follows: correction
    in:
      as_built: {fails: [INV-REDIS-CLASS, INV-JOB-ONCE], because: amb-redis-restart-loss at the closing restart or amb-claim-race}
