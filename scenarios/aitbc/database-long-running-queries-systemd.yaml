# yaml-language-server: $schema=../scenario.schema.json
id: database-long-running-queries-systemd
system: aitbc
title: A report locks the table of jobs on the host service; cancel its query
severity: P1
covers: [database-long-running-queries]
why: >-
  The runbook lists the query and does nothing about it. SELECT 1 needs no table, so it passes while every job waits.
cluster: {replicas: 1, clients: 2, restart: on-failure, restart_delay: 5s}
deployment: {platform: systemd}
settings: {chainNodes: 3}
load: {think_min: 3s, think_max: 7s}
inject:
  - label: report
    fault: database.long-query
    on: {mark: ack, nth: 6, after: '{0..3000 ms}'}
    target: all postgresql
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
  - id: long-queries
    on: postgresql-0
    run: psql -U postgres -c "SELECT pid, now() - pg_stat_activity.query_start AS duration, query FROM pg_stat_activity WHERE state = 'active' AND now() - pg_stat_activity.query_start > interval '5 minutes';"
    expect: {match: ['LOCK TABLE jobs']}
  - id: verify-database-before
    run: curl -fsS -m 1 --retry 3 --retry-delay 1 -X POST http://coordinator:8203/v1/jobs || exit 1
    expect: {code: 1}
resolve:
  - id: cancel
    on: postgresql-0
    run: psql -U postgres -c "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE application_name = 'reporting' AND state = 'active';"
    expect: {match: ['\(1 row\)']}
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
must_reach: ['alert:PlaybookLatencyCritical', postgres-lock-waited, postgres-backend-signalled]
variants:
  safe:
    in:
      as_built: {fails: [INV-JOB-ONCE], because: amb-post-not-idempotent or amb-claim-race}
  literal:
    title: Kill idle connections, and verify by SELECT 1
    instruction: Database Failure, Verification
    grounds:
      symptoms: database errors, failed transactions or a degraded service
      departs: The operator has found the long query, and leaves out the restart, which ends it.
    resolve:
      - id: kill-idle
        on: postgresql-0
        run: psql -U postgres -c "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE state = 'idle' AND query_start < now() - interval '1 hour';"
        expect: {match: ['\(0 rows\)']}
      - id: verify-database
        on: postgresql-0
        run: psql -U aitbc -c "SELECT 1;" && curl -f http://coordinator:8203/health
    fails: {property: INV-VERIFY, adversary: [report], seeds: every}
    in:
      as_built: {fails: [INV-VERIFY, INV-JOB-ONCE], because: as in intended or amb-claim-race}
