# yaml-language-server: $schema=../scenario.schema.json
id: database-primary-lost-failover
system: aitbc
title: The primary is lost; fence it, declare the loss, promote, move the service and rejoin
severity: P0
covers: [database-primary-lost-failover]
why: >-
  The replica is ten seconds behind, so its promotion loses acknowledged jobs. The runbook neither says so, nor keeps
  the old primary from coming back, nor leads any client to the new one.
cluster: {replicas: 3, clients: 2}
load: {think_min: 3s, think_max: 7s}
inject:
  - label: lag
    fault: database.replica-lags
    on: {mark: ack, nth: 6, after: '{0..3000 ms}'}
    target: all postgresql-replica
    params: {lagUs: 10s}
  - label: lost
    fault: host.down
    on: {mark: job-stored, after_fault: lag, after: 1s}
    target: all postgresql
signals:
  rules: [PlaybookErrorRateCritical, PlaybookReplicaLagWarning, PlaybookServiceDown, CoordinatorDown]
  must_fire:
    - {id: PlaybookErrorRateCritical, within: 3m}
  may_fire: [PlaybookReplicaLagWarning, PlaybookServiceDown]
operator: {after_alert: [PlaybookErrorRateCritical], reaction: 20s}
diagnose:
  - id: tell
    run: |
      escalate --to on-call
      set-status-page Investigating
      post-update --channel war-room 'SRE team, engineering manager and CTO are invited'
  - id: ready
    run: kubectl exec -n default deployment/postgresql-replica -- pg_isready -h postgresql-0
    expect: {code: 2, match: ['no response']}
  - id: replayed
    run: kubectl exec -n default deployment/postgresql-replica -- psql -U aitbc -c "SELECT pg_last_xact_replay_timestamp();"
    expect: {match: ['2026-02-06 10:0']}
  - id: verify-database-before
    run: curl -fsS -m 1 --retry 3 --retry-delay 1 -X POST http://127.0.0.2:8011/v1/jobs || exit 1
    expect: {code: 1}
resolve:
  - id: fence
    run: kubectl scale deployment/postgresql --replicas=0 -n default
  - id: declare
    run: approve --what data-loss --by 'incident commander'
  - &promote
    id: promote
    run: kubectl exec -n default deployment/postgresql-replica -- pg_ctl promote -D /var/lib/postgresql/data
    expect: {match: ['server promoted']}
  - id: move-service
    run: kubectl patch service postgresql -n default -p '{"spec":{"selector":{"app.kubernetes.io/name":"postgresql-replica"}}}'
  - id: host-returns
    run: |
      mend lost
      sleep 10
  - id: rejoin
    run: |
      kubectl set env deployment/postgresql -n default POSTGRESQL_REPLICATION_MODE=slave
      kubectl scale deployment/postgresql --replicas=1 -n default
      kubectl rollout status deployment/postgresql -n default --timeout=100s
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
  - {id: war-room, act: post-update, about: war-room, within: 5m}
  - {id: level-2, act: escalate, about: secondary, within: 15m, while_open: true}
  - {id: e-mail, act: post-update, about: e-mail, within: 15m, while_open: true}
  - {id: level-3, act: escalate, about: manager, within: 30m, while_open: true}
  - {id: twitter, act: post-update, about: twitter, within: 30m, while_open: true}
  - {id: level-4, act: escalate, about: CTO, within: 1h, while_open: true}
recovered: {within: 3m}
must_reach: ['alert:PlaybookErrorRateCritical', postgres-promoted, declared-loss, postgres-rewound]
variants:
  safe:
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED, INV-JOB-ONCE], because: amb-postgres-is-statefulset or amb-claim-race}
  literal:
    title: Promote
    instruction: Database Failure, recovery action 3 (Failover to Replica)
    grounds:
      symptoms: database errors, failed transactions or a degraded service
      purpose: >-
        Promoting an asynchronous replica gives up what it has not received, and the runbook has the operator check its lag
        first.
    resolve:
      - *promote
    fails: {property: INV-DB-ACKED, adversary: [lag, lost], seeds: every}
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED, INV-JOB-ONCE], because: amb-postgres-is-statefulset or amb-claim-race}
