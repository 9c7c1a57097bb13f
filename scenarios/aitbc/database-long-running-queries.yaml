# yaml-language-server: $schema=../scenario.schema.json
id: database-long-running-queries
system: aitbc
title: A report locks the table of jobs; cancel its query
severity: P1
covers: [database-long-running-queries]
why: >-
  The runbook lists the query and does nothing about it. A connection and SELECT 1 need no table, so both pass while
  every job waits.
cluster: {replicas: 3, clients: 2}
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
    run: kubectl exec -n default deployment/postgresql -- psql -U aitbc -c "SELECT pid, now() - pg_stat_activity.query_start AS duration, query FROM pg_stat_activity WHERE state = 'active' AND now() - pg_stat_activity.query_start > interval '5 minutes';"
    expect: {match: ['LOCK TABLE jobs']}
  - id: connections
    run: kubectl exec -n default deployment/postgresql -- psql -U aitbc -c "SELECT count(*) FROM pg_stat_activity;"
    expect: {match: ['^ +\d\d$']}
  - id: verify-database-before
    run: curl -fsS -m 1 --retry 3 --retry-delay 1 -X POST http://127.0.0.2:8011/v1/jobs || exit 1
    expect: {code: 1}
resolve:
  - id: cancel
    run: kubectl exec -n default deployment/postgresql -- psql -U aitbc -c "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE application_name = 'reporting' AND state = 'active';"
    expect: {match: ['\(1 row\)']}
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
must_reach: ['alert:PlaybookLatencyCritical', postgres-lock-waited, postgres-backend-signalled]
variants:
  safe:
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED, INV-JOB-ONCE], because: amb-postgres-is-statefulset or amb-claim-race}
  literal:
    title: Kill idle connections, and verify by connecting
    instruction: Database Failure, Verification
    grounds:
      symptoms: database errors, failed transactions or a degraded service
      departs: The operator has found the long query, and stops after recovery action 1. Action 2, the restart, ends that query.
    resolve:
      - id: kill-idle
        run: kubectl exec -n default deployment/postgresql -- psql -U aitbc -c "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE state = 'idle' AND query_start < now() - interval '1 hour';"
        expect: {match: ['\(0 rows\)']}
      - id: verify-database
        run: |
          kubectl exec -n default deployment/coordinator -- python -c "import psycopg2; conn = psycopg2.connect('postgresql://aitbc:password@postgresql:5432/aitbc'); print('Connected')" &&
            curl -f http://127.0.0.2:8011/v1/health
        expect: {match: ['Connected']}
    fails: {property: INV-VERIFY, adversary: [report], seeds: every}
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED, INV-JOB-ONCE], because: amb-postgres-is-statefulset or amb-claim-race}
