# yaml-language-server: $schema=../scenario.schema.json
id: database-connections-exhausted
system: aitbc
title: Sessions idle in transaction take every connection; terminate them
severity: P1
covers: [database-connections-exhausted]
why: >-
  The runbook's statement looks for the state idle, and a session that is idle in transaction has another.
cluster: {replicas: 3, clients: 2}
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
  - id: ready
    run: kubectl exec -n default deployment/postgresql -- pg_isready
    expect: {match: ['accepting connections']}
  - id: connections
    run: kubectl exec -n default deployment/postgresql -- psql -U aitbc -c "SELECT count(*) FROM pg_stat_activity;"
    expect: {match: ['^ +98$']}
  - id: whose
    run: kubectl exec -n default deployment/postgresql -- psql -U aitbc -c "SELECT state, application_name, count(*) FROM pg_stat_activity GROUP BY 1, 2;"
    expect: {match: ['idle in transaction \| reporting +\| +97']}
  - id: verify-database-before
    run: curl -fsS -m 1 --retry 3 --retry-delay 1 -X POST http://127.0.0.2:8011/v1/jobs || exit 1
    expect: {code: 1}
resolve:
  - id: terminate
    run: kubectl exec -n default deployment/postgresql -- psql -U aitbc -c "SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE state = 'idle in transaction' AND state_change < now() - interval '5 minutes';"
    expect: {match: ['97']}
  - id: verify-database
    run: curl -fsS -m 1 --retry 3 --retry-delay 1 -X POST http://127.0.0.2:8011/v1/jobs || exit 1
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
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED, INV-JOB-ONCE], because: amb-postgres-is-statefulset or amb-claim-race}
  literal:
    title: Kill idle connections
    instruction: Database Failure, recovery action 1 (Kill Idle Connections)
    grounds:
      symptoms: database errors, failed transactions or a degraded service
      departs: The operator stops after recovery action 1. Action 2, the restart, ends the leaked sessions.
    resolve:
      - id: kill-idle
        run: kubectl exec -n default deployment/postgresql -- psql -U aitbc -c "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE state = 'idle' AND query_start < now() - interval '1 hour';"
        expect: {match: ['\(0 rows\)']}
    fails: {property: INV-RECOVERS, adversary: [leak], seeds: every}
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED, INV-JOB-ONCE], because: amb-postgres-is-statefulset or amb-claim-race}
