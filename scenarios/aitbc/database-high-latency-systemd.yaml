# yaml-language-server: $schema=../scenario.schema.json
id: database-high-latency-systemd
system: aitbc
title: Every answer of the database's host takes five seconds; have the delay removed
severity: P1
covers: [database-high-latency]
why: >-
  On the host itself nothing is slow, and that is where the runbook looks.
cluster: {replicas: 1, clients: 2, restart: on-failure, restart_delay: 5s}
deployment: {platform: systemd}
settings: {chainNodes: 3}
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
    on: postgresql-0
    run: psql -U postgres -c "SELECT pid, now() - pg_stat_activity.query_start AS duration, query FROM pg_stat_activity WHERE state = 'active' AND now() - pg_stat_activity.query_start > interval '5 minutes';"
    expect: {match: ['\(0 rows\)']}
  - id: round-trip
    on: coordinator-0
    run: ping -c 1 -W 10 postgresql
    expect: {match: ['time=5\d{3}']}
  - id: verify-database-before
    run: curl -fsS -m 1 --retry 3 --retry-delay 1 -X POST http://coordinator:8203/v1/jobs || exit 1
    expect: {code: 1}
resolve:
  - id: remove-delay
    run: |
      escalate --to 'network operations'
      mend delay
  - id: replica-follows
    on: postgresql-0
    run: until psql -U postgres -tAc "SELECT count(*) FROM pg_stat_replication WHERE replay_lag < interval '5 seconds'" | grep -x 1; do sleep 5; done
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
must_reach: ['alert:PlaybookLatencyCritical', request-slow]
variants:
  safe:
    guards_off: [health-asks-database]
    in:
      as_built: {fails: [INV-JOB-KEPT, INV-JOB-ONCE], because: amb-inflight-claim or amb-result-not-retried or amb-claim-race}
  literal:
    title: Kill idle connections, and verify on the host
    instruction: Database Failure, Verification
    grounds:
      symptoms: database errors, failed transactions or a degraded service
      departs: The operator leaves out the restart, and takes checks of connectivity for checks of speed.
    guards_off: [health-asks-database]
    resolve:
      - id: kill-idle
        on: postgresql-0
        run: psql -U postgres -c "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE state = 'idle' AND query_start < now() - interval '1 hour';"
        expect: {match: ['\(0 rows\)']}
      - id: verify-database
        run: ssh postgresql-0 'psql -U aitbc -c "SELECT 1;"' && curl -f http://coordinator:8203/health
    fails: {property: INV-VERIFY, adversary: [delay], seeds: every}
    in:
      as_built: {fails: [INV-VERIFY, INV-JOB-KEPT, INV-JOB-ONCE], because: as in intended or amb-inflight-claim or amb-result-not-retried or amb-claim-race}
