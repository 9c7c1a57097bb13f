# yaml-language-server: $schema=../scenario.schema.json
id: storage-postgres-volume-full-systemd
system: aitbc
title: The data disk of PostgreSQL is full; have room made on it
severity: P0
covers: [storage-postgres-volume-full]
why: >-
  The runbook has no command that adds space, and its cleanup frees another file system. A server that is restarted on
  a full disk cannot finish its recovery.
cluster: {replicas: 1, clients: 2, restart: on-failure, restart_delay: 5s}
deployment: {platform: systemd}
settings: {chainNodes: 3}
load: {think_min: 3s, think_max: 7s}
per_host: {0: {disk: {capacity: 200GiB}}}
inject:
  - label: full
    fault: disk.full
    on: {mark: ack, nth: 6, after: '{0..3000 ms}'}
    target: all postgresql
    params: {percent: 100}
signals:
  rules: [PlaybookDiskCritical, PlaybookErrorRateCritical, PlaybookServiceDown, CoordinatorDown]
  must_fire:
    - {id: PlaybookDiskCritical, within: 2m}
    - {id: PlaybookErrorRateCritical, within: 150s}
  may_fire: [PlaybookServiceDown]
operator: {after_alert: [PlaybookDiskCritical], reaction: 20s}
diagnose:
  - id: tell
    run: |
      escalate --to on-call
      set-status-page Investigating
      post-update --channel war-room 'SRE team, engineering manager and CTO are invited'
  - id: usage
    on: postgresql-0
    run: df -h /var/lib/postgresql/data
    expect: {match: ['100%']}
  - id: logs
    on: postgresql-0
    run: journalctl -u postgresql -n 50 --no-pager
    expect: {match: ['No space left']}
  - id: errors-page
    run: sleep 30
  - id: verify-database-before
    run: curl -fsS -m 1 --retry 3 --retry-delay 1 -X POST http://coordinator:8203/v1/jobs || exit 1
    expect: {code: 1}
resolve:
  - id: make-room
    run: |
      escalate --to 'storage team'
      mend full
  - id: restart
    on: postgresql-0
    run: |
      systemctl restart postgresql
      sleep 1
  - id: replica-follows
    on: postgresql-0
    run: until psql -U postgres -tAc "SELECT count(*) FROM pg_stat_replication WHERE replay_lag < interval '5 seconds'" | grep -x 1; do sleep 5; done
  - id: verify-storage
    on: postgresql-0
    run: df -h /var/lib/postgresql/data | awk 'NR == 2 { print; exit ($5 + 0 > 80) }'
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
recovered: {within: 10m}
must_reach: ['alert:PlaybookDiskCritical', postgres-volume-full, postgres-recovered]
variants:
  safe:
    follows: correction
    in:
      as_built: {fails: [INV-REDIS-CLASS, INV-JOB-ONCE], because: amb-redis-restart-loss at the closing restart or amb-claim-race}
