# yaml-language-server: $schema=../scenario.schema.json
id: database-connections-exhausted-systemd
system: aitbc
title: Sessions idle in transaction take every connection of the host service; terminate them
severity: P1
covers: [database-connections-exhausted]
why: >-
  A superuser gets one of the reserved connections, so SELECT 1 passes while the coordinator gets none.
cluster: {replicas: 1, clients: 2}
deployment: {platform: systemd}
load: {think_min: 3s, think_max: 7s}
inject:
  - label: leak
    fault: database.sessions-leak
    on: {mark: ack, nth: 6, after: '{0..3000 ms}'}
    target: all postgresql
    params: {state: idle-in-transaction}
signals:
  rules: [PlaybookErrorRateCritical, CoordinatorDown]
  must_fire:
    - {id: PlaybookErrorRateCritical, within: 2m}
operator: {after_alert: [PlaybookErrorRateCritical], reaction: 20s}
diagnose:
  - id: tell
    run: |
      escalate --to on-call
      set-status-page Investigating
  - id: whose
    on: postgresql-0
    run: psql -U postgres -c "SELECT state, application_name, count(*) FROM pg_stat_activity GROUP BY 1, 2;"
    expect: {match: ['reporting +\| +97']}
  - id: verify-database-before
    run: curl -fsS -m 1 --retry 3 --retry-delay 1 -X POST http://coordinator:8203/v1/jobs || exit 1
    expect: {code: 1}
resolve:
  - id: terminate
    on: postgresql-0
    run: psql -U postgres -c "SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE state = 'idle in transaction' AND state_change < now() - interval '5 minutes';"
    expect: {match: ['97']}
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
  - {id: level-2, act: escalate, about: secondary, within: 15m, while_open: true}
  - {id: e-mail, act: post-update, about: e-mail, within: 15m, while_open: true}
  - {id: level-3, act: escalate, about: manager, within: 30m, while_open: true}
recovered: {within: 3m}
must_reach: ['alert:PlaybookErrorRateCritical', postgres-slots-exhausted, postgres-backend-signalled]
variants:
  safe:
    follows: correction
    in:
      as_built: {fails: [INV-REDIS-CLASS, INV-JOB-ONCE], because: amb-redis-restart-loss at the closing restart or amb-claim-race}
