# yaml-language-server: $schema=../scenario.schema.json
id: database-primary-lost-failover-systemd
system: aitbc
title: The primary has lost its volume; declare the loss, promote, repoint the coordinator and rebuild
severity: P0
covers: [database-primary-lost-failover]
why: >-
  The replica is ten seconds behind and is the only copy, so the loss cannot be avoided. The runbook does not mention
  it, and leaves the old host in the coordinator's DATABASE_URL.
cluster: {replicas: 1, clients: 2}
deployment: {platform: systemd}
settings: {chainNodes: 3}
load: {think_min: 3s, think_max: 7s}
inject:
  - label: lag
    fault: database.replica-lags
    on: {mark: ack, nth: 6, after: '{0..3000 ms}'}
    target: all postgresql-replica
    params: {lagUs: 10s}
  - label: lost
    fault: disk.lost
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
    on: postgresql-replica-0
    run: pg_isready -h postgresql-0
    expect: {code: 2, match: ['no response']}
  - id: volume
    on: postgresql-0
    run: pg_ctl status -D /var/lib/postgresql/data
    expect: {code: 1, match: ['not a database cluster']}
  - id: replayed
    on: postgresql-replica-0
    run: psql -U postgres -c "SELECT pg_last_xact_replay_timestamp();"
    expect: {match: ['2026-02-06 10:0']}
  - id: verify-database-before
    run: curl -fsS -m 1 --retry 3 --retry-delay 1 -X POST http://coordinator:8203/v1/jobs || exit 1
    expect: {code: 1}
resolve:
  - id: fence
    on: postgresql-0
    run: systemctl disable --now postgresql
  - id: declare
    run: approve --what data-loss --by 'incident commander'
  - id: promote
    on: postgresql-replica-0
    run: pg_ctl promote -D /var/lib/postgresql/data
    expect: {match: ['server promoted']}
  - id: repoint
    on: coordinator-0
    run: |
      mkdir -p /etc/systemd/system/aitbc-coordinator-api.service.d
      printf '[Service]\n%s\n' Environment=DATABASE_URL=postgresql://postgresql-replica-0/aitbc > /etc/systemd/system/aitbc-coordinator-api.service.d/override.conf
      systemctl daemon-reload
      systemctl restart aitbc-coordinator-api
  - id: rebuild
    on: postgresql-0
    run: |
      pg_basebackup -h postgresql-replica-0 -D /var/lib/postgresql/data -R
      systemctl enable --now postgresql
      sleep 1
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
must_reach: ['alert:PlaybookErrorRateCritical', postgres-promoted, declared-loss, postgres-rewound]
variants:
  safe:
    in:
      as_built: {fails: [INV-REDIS-CLASS, INV-JOB-ONCE], because: amb-redis-restart-loss at the closing restart or amb-claim-race}
  literal:
    title: Promote
    instruction: Database Failure, recovery action 3 (Failover to Replica)
    grounds:
      symptoms: database errors, failed transactions or a degraded service
      purpose: The replica is the only copy that is left, so promoting it gives up what it has not received.
    resolve:
      - id: promote
        on: postgresql-replica-0
        run: pg_ctl promote -D /var/lib/postgresql/data
        expect: {match: ['server promoted']}
    fails: {property: INV-DB-ACKED, adversary: [lag, lost], seeds: every}
    in:
      as_built: {fails: [INV-DB-ACKED, INV-JOB-ONCE], because: as in intended or amb-claim-race}
