# yaml-language-server: $schema=../scenario.schema.json
id: database-connection-blocked-systemd
system: aitbc
title: The firewall of the database's host blocks its port; delete the rule
severity: P0
covers: [database-connection-blocked]
why: >-
  A new pod would lose the rule; a restarted unit keeps it. SELECT 1 goes over the local socket and passes.
cluster: {replicas: 1, clients: 2, restart: on-failure, restart_delay: 5s}
deployment: {platform: systemd}
settings: {chainNodes: 3}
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
    on: postgresql-0
    run: pg_isready
    expect: {match: ['accepting connections']}
  - id: path
    on: coordinator-0
    run: nc -z -w 3 postgresql 5432
    expect: {code: 1}
  - id: rules
    on: postgresql-0
    run: iptables -S
    expect: {match: ['5432 -j DROP']}
  - id: verify-database-before
    run: curl -fsS -m 1 --retry 3 --retry-delay 1 -X POST http://coordinator:8203/v1/jobs || exit 1
    expect: {code: 1}
resolve:
  - id: delete-rule
    on: postgresql-0
    run: iptables -D INPUT -p tcp --dport 5432 -j DROP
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
    guards_off: [health-asks-database]
    in:
      as_built: {fails: [INV-REDIS-CLASS, INV-JOB-ONCE], because: amb-redis-restart-loss at the closing restart or amb-claim-race}
  literal:
    title: Restart, and verify on the host
    instruction: Database Failure, Verification
    grounds:
      symptoms: database errors, failed transactions or a degraded service
      assumes: >-
        It follows a later edition of the runbook, for systemd. A firewall rule on the database's host cuts off the
        coordinators, and the operator who has listed it leaves it there.
    guards_off: [health-asks-database]
    resolve:
      - id: restart
        on: postgresql-0
        run: |
          systemctl restart postgresql
          sleep 1
      - id: verify-database
        on: postgresql-0
        run: psql -U aitbc -c "SELECT 1;" && curl -f http://coordinator:8203/health
    fails: {property: INV-VERIFY, adversary: [block], seeds: every}
    in:
      as_built: {fails: [INV-VERIFY, INV-JOB-ONCE], because: as in intended or amb-claim-race}
