# yaml-language-server: $schema=../scenario.schema.json
id: database-replica-lagging
system: aitbc
title: The replica lags; restart the replica, and do not promote it
severity: P2
covers: [database-replica-lagging]
why: >-
  The time of the last replayed commit is no lag: it is as old on an idle primary. The runbook has no action for a
  replica that lags, and a promotion would make a second primary.
cluster: {replicas: 3, clients: 2}
load: {think_min: 3s, think_max: 7s}
inject:
  - label: lag
    fault: database.replica-lags
    on: {mark: ack, nth: 6, after: '{0..3000 ms}'}
    target: all postgresql-replica
    params: {lagUs: 10m}
signals:
  rules: [PlaybookReplicaLagWarning, PlaybookErrorRateCritical]
  must_fire:
    - {id: PlaybookReplicaLagWarning, within: 150s}
operator: {after_alert: [PlaybookReplicaLagWarning], reaction: 20s}
diagnose:
  - id: tell
    run: |
      escalate --to on-call
      set-status-page Investigating
  - id: ready
    run: kubectl exec -n default deployment/postgresql -- pg_isready
    expect: {match: ['accepting connections']}
  - id: replayed
    run: kubectl exec -n default deployment/postgresql-replica -- psql -U aitbc -c "SELECT pg_last_xact_replay_timestamp();"
    expect: {match: ['2026-02-06 10:0']}
  - id: bytes-behind
    run: kubectl exec -n default deployment/postgresql -- psql -U aitbc -c "SELECT pg_wal_lsn_diff(pg_current_wal_lsn(), replay_lsn) FROM pg_stat_replication;"
    expect: {match: ['^ +[1-9]\d+$']}
  - id: verify-replication-before
    run: kubectl exec -n default deployment/postgresql -- psql -U aitbc -tAc "SELECT count(*) FROM pg_stat_replication WHERE replay_lag < interval '5 seconds'" | grep -x 1
    expect: {code: 1}
resolve:
  - id: restart-replica
    run: |
      kubectl rollout restart deployment/postgresql-replica -n default
      kubectl rollout status deployment/postgresql-replica -n default --timeout=100s
  - id: verify-replication
    run: kubectl exec -n default deployment/postgresql -- psql -U aitbc -tAc "SELECT count(*) FROM pg_stat_replication WHERE replay_lag < interval '5 seconds'" | grep -x 1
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
must_reach: ['alert:PlaybookReplicaLagWarning', postgres-recovered]
variants:
  safe:
    follows: correction
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED, INV-JOB-ONCE], because: amb-postgres-is-statefulset or amb-claim-race}
