# yaml-language-server: $schema=../scenario.schema.json
id: coordinator-redis-unreachable-systemd
system: aitbc
title: The coordinator's firewall blocks Redis; delete the rule
severity: P2
covers: [coordinator-redis-unreachable]
why: >-
  The runbook asks Redis on localhost, which says nothing of the path from the coordinator.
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
      script: iptables -A OUTPUT -p tcp --dport 6379 -j DROP
signals:
  rules: [CoordinatorAPIRedisDown, PlaybookLatencyCritical, CoordinatorDown]
  must_fire:
    - {id: CoordinatorAPIRedisDown, within: 2m}
  may_fire: [PlaybookLatencyCritical]
operator: {after_alert: [CoordinatorAPIRedisDown], reaction: 20s}
diagnose:
  - id: tell
    run: |
      escalate --to on-call
      set-status-page Investigating
  - id: path
    on: coordinator-0
    run: nc -z -w 3 redis 6379
    expect: {code: 1}
  - id: ping
    on: redis-0
    run: redis-cli ping
    expect: {match: ['PONG']}
  - id: verify-redis-before
    run: for nth in 1 2 3; do curl -fsS -m 0.2 -X POST http://coordinator:8203/v1/login || exit 1; sleep 1; done
    expect: {code: 1}
resolve:
  - id: delete-rule
    on: coordinator-0
    run: iptables -D OUTPUT -p tcp --dport 6379 -j DROP
  - id: verify-redis
    run: for nth in 1 2 3; do curl -fsS -m 0.2 -X POST http://coordinator:8203/v1/login || exit 1; sleep 1; done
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
recovered: {within: 2m}
must_reach: ['alert:CoordinatorAPIRedisDown', redis-failed]
variants:
  safe:
    in:
      as_built: {fails: [INV-REDIS-CLASS, INV-JOB-ONCE], because: amb-redis-restart-loss at the closing restart or amb-claim-race}
  literal:
    title: Restart, and verify by a local PONG
    instruction: Redis Failure, Verification
    grounds:
      symptoms: caching fails, sessions are lost or answers are slow
      assumes: >-
        It follows a later edition of the runbook, for systemd. Redis runs on another host than the coordinator, and a
        firewall rule cuts only the path between them.
    resolve:
      - id: restart
        on: coordinator-0
        run: systemctl restart aitbc-coordinator-api
      - id: verify-redis
        on: redis-0
        run: redis-cli ping && curl -w '%{time_total}\n' -o /dev/null -s http://coordinator:8203/health
        expect: {match: ['PONG']}
    fails: {property: INV-VERIFY, adversary: [block], seeds: every}
    in:
      as_built: {fails: [INV-VERIFY, INV-JOB-ONCE], because: as in intended or amb-claim-race}
