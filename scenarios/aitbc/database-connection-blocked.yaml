# yaml-language-server: $schema=../scenario.schema.json
id: database-connection-blocked
system: aitbc
title: A packet filter blocks the database's port; delete the rule
severity: P0
covers: [database-connection-blocked]
why: >-
  All three immediate checks run inside the pod and look healthy. The runbook has no step for the path, and its health
  check passes before any repair.
cluster: {replicas: 3, clients: 2}
load: {think_min: 3s, think_max: 7s}
inject:
  - label: block
    fault: operator.mistake
    on: {mark: ack, nth: 6, after: '{0..3000 ms}'}
    target: all postgresql
    params:
      script: iptables -A INPUT -p tcp --dport 5432 -j DROP
signals:
  rules: [PlaybookErrorRateCritical, PlaybookLatencyCritical, PlaybookReplicaLagWarning, CoordinatorDown]
  must_fire:
    - {id: PlaybookErrorRateCritical, within: 2m}
  may_fire: [PlaybookLatencyCritical, PlaybookReplicaLagWarning]
operator: {after_alert: [PlaybookErrorRateCritical], reaction: 20s}
diagnose:
  - id: tell
    run: |
      escalate --to on-call
      set-status-page Investigating
      post-update --channel war-room 'SRE team, engineering manager and CTO are invited'
  - id: ready
    run: kubectl exec -n default deployment/postgresql -- pg_isready
    expect: {match: ['accepting connections']}
  - id: connections
    run: kubectl exec -n default deployment/postgresql -- psql -U aitbc -c "SELECT count(*) FROM pg_stat_activity;"
    expect: {match: ['^ +\d$']}
  - id: path
    run: kubectl exec -n default deployment/coordinator -- nc -z -w 3 postgresql 5432
    expect: {code: 1}
  - id: rules
    run: kubectl exec -n default deployment/postgresql -- iptables -S
    expect: {match: ['5432 -j DROP']}
  - id: verify-database-before
    run: curl -fsS -m 1 --retry 3 --retry-delay 1 -X POST http://127.0.0.2:8011/v1/jobs || exit 1
    expect: {code: 1}
resolve:
  - id: delete-rule
    run: kubectl exec -n default deployment/postgresql -- iptables -D INPUT -p tcp --dport 5432 -j DROP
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
  - {id: war-room, act: post-update, about: war-room, within: 5m}
  - {id: level-2, act: escalate, about: secondary, within: 15m, while_open: true}
  - {id: e-mail, act: post-update, about: e-mail, within: 15m, while_open: true}
  - {id: level-3, act: escalate, about: manager, within: 30m, while_open: true}
  - {id: twitter, act: post-update, about: twitter, within: 30m, while_open: true}
  - {id: level-4, act: escalate, about: CTO, within: 1h, while_open: true}
recovered: {within: 3m}
must_reach: ['alert:PlaybookErrorRateCritical', request-failed]
variants:
  safe:
    follows: correction
    guards_off: [health-asks-database]
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED, INV-JOB-ONCE], because: amb-postgres-is-statefulset or amb-claim-race}
