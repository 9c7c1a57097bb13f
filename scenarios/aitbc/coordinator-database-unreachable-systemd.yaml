# yaml-language-server: $schema=../scenario.schema.json
id: coordinator-database-unreachable-systemd
system: aitbc
title: The coordinator's firewall blocks the database; delete the rule
severity: P0
covers: [coordinator-database-unreachable]
why: >-
  The unit is active and the health route touches nothing. A restart leaves the firewall of the host as it is.
cluster: {replicas: 1, clients: 2, restart: on-failure, restart_delay: 5s}
deployment: {platform: systemd}
settings: {chainNodes: 3}
load: {think_min: 3s, think_max: 7s}
inject:
  - label: block
    fault: operator.mistake
    on: {mark: ack, nth: 6, after: '{0..3000 ms}'}
    target: all coordinator
    params:
      script: iptables -A OUTPUT -p tcp --dport 5432 -j DROP
signals:
  rules: [PlaybookErrorRateCritical, PlaybookLatencyCritical, CoordinatorDown]
  must_fire:
    - {id: PlaybookErrorRateCritical, within: 2m}
  may_fire: [PlaybookLatencyCritical]
operator: {after_alert: [PlaybookErrorRateCritical], reaction: 20s}
diagnose:
  - id: tell
    run: |
      escalate --to on-call
      set-status-page Investigating
      post-update --channel war-room 'SRE team, engineering manager and CTO are invited'
  - id: path
    on: coordinator-0
    run: nc -z -w 3 postgresql 5432
    expect: {code: 1}
  - id: logs
    on: coordinator-0
    run: journalctl -u aitbc-coordinator-api -n 50 --no-pager
    expect: {match: ['timed out']}
  - id: rules
    on: coordinator-0
    run: iptables -S
    expect: {match: ['5432 -j DROP']}
  - id: verify-api-before
    run: for nth in 1 2 3; do curl -fsS -m 1 -X POST http://coordinator:8203/v1/jobs || exit 1; done
    expect: {code: 1}
resolve:
  - id: delete-rule
    on: coordinator-0
    run: iptables -D OUTPUT -p tcp --dport 5432 -j DROP
  - id: verify-api
    run: for nth in 1 2 3; do curl -fsS -m 1 -X POST http://coordinator:8203/v1/jobs || exit 1; done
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
recovered: {within: 2m}
must_reach: ['alert:PlaybookErrorRateCritical', request-failed]
variants:
  safe:
    guards_off: [health-asks-database]
    in:
      as_built: {fails: [INV-REDIS-CLASS, INV-JOB-ONCE], because: amb-redis-restart-loss at the closing restart or amb-claim-race}
  literal:
    title: Restart, and verify by the health route
    instruction: Coordinator API Outage, Verification
    grounds:
      symptoms: all endpoints answer 503 or 504, and health checks and job submissions fail
      departs: >-
        The investigation shows that the database is unreachable, and the health check passes throughout. The operator
        restarts the coordinator instead of going to the section Database Failure.
    guards_off: [health-asks-database]
    resolve:
      - id: restart
        on: coordinator-0
        run: systemctl restart aitbc-coordinator-api
      - id: verify-api
        on: coordinator-0
        run: |
          curl -f http://localhost:8203/health &&
            curl -X GET http://localhost:8203/v1/jobs -H "X-API-Key: test-key"
    fails: {property: INV-VERIFY, adversary: [block], seeds: every}
    in:
      as_built: {fails: [INV-VERIFY, INV-JOB-ONCE], because: as in intended or amb-claim-race}
