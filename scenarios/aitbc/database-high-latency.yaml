# yaml-language-server: $schema=../scenario.schema.json
id: database-high-latency
system: aitbc
title: Every answer of the database takes five seconds; have the delay removed
severity: P1
covers: [database-high-latency]
why: >-
  Nothing in the database is slow, so nothing that the runbook does to it helps. Its two checks set no time limit, and
  pass.
cluster: {replicas: 3, clients: 2}
load: {think_min: 3s, think_max: 7s}
inject:
  - label: delay
    fault: net.degrade
    on: {mark: ack, nth: 6, after: '{0..3000 ms}'}
    target: all postgresql
    params: {latencyUsMin: 5s, direction: out}
signals:
  rules: [PlaybookLatencyCritical, PlaybookErrorRateCritical, PlaybookReplicaLagWarning, CoordinatorDown]
  must_fire:
    - {id: PlaybookLatencyCritical, within: 2m}
  may_fire: [PlaybookErrorRateCritical, PlaybookReplicaLagWarning]
operator: {after_alert: [PlaybookLatencyCritical], reaction: 20s}
diagnose:
  - id: tell
    run: |
      escalate --to on-call
      set-status-page Investigating
  - id: long-queries
    run: kubectl exec -n default deployment/postgresql -- psql -U aitbc -c "SELECT pid, now() - pg_stat_activity.query_start AS duration, query FROM pg_stat_activity WHERE state = 'active' AND now() - pg_stat_activity.query_start > interval '5 minutes';"
    expect: {match: ['\(0 rows\)']}
  - id: top
    run: kubectl top pods -n default -l app.kubernetes.io/name=postgresql
    expect: {match: [' 50m']}
  - id: round-trip
    run: kubectl exec -n default deployment/coordinator -- ping -c 1 -W 10 postgresql
    expect: {match: ['time=5\d{3}']}
  - id: verify-database-before
    run: curl -fsS -m 1 --retry 3 --retry-delay 1 -X POST http://127.0.0.2:8011/v1/jobs || exit 1
    expect: {code: 1}
resolve:
  - id: remove-delay
    run: |
      escalate --to 'network operations'
      mend delay
  - id: replica-follows
    run: until kubectl exec -n default deployment/postgresql -- psql -U aitbc -tAc "SELECT count(*) FROM pg_stat_replication WHERE replay_lag < interval '5 seconds'" | grep -x 1; do sleep 5; done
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
must_reach: ['alert:PlaybookLatencyCritical', request-slow]
variants:
  safe:
    guards_off: [health-asks-database]
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED, INV-JOB-KEPT, INV-JOB-ONCE], because: amb-postgres-is-statefulset or amb-inflight-claim or amb-result-not-retried or amb-claim-race}
  literal:
    title: Kill idle connections, and verify without a time limit
    instruction: Database Failure, Verification
    grounds:
      symptoms: database errors, failed transactions or a degraded service
      departs: The operator leaves out recovery actions 2 and 3, and takes checks of connectivity for checks of speed.
    guards_off: [health-asks-database]
    resolve:
      - id: kill-idle
        run: kubectl exec -n default deployment/postgresql -- psql -U aitbc -c "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE state = 'idle' AND query_start < now() - interval '1 hour';"
        expect: {match: ['\(0 rows\)']}
      - id: verify-database
        run: |
          kubectl exec -n default deployment/coordinator -- python -c "import psycopg2; conn = psycopg2.connect('postgresql://aitbc:password@postgresql:5432/aitbc'); print('Connected')" &&
            curl -f http://127.0.0.2:8011/v1/health
        expect: {match: ['Connected']}
    fails: {property: INV-VERIFY, adversary: [delay], seeds: every}
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED, INV-JOB-KEPT, INV-JOB-ONCE], because: amb-postgres-is-statefulset or amb-inflight-claim or amb-result-not-retried or amb-claim-race}
