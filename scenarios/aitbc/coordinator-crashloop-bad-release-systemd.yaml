# yaml-language-server: $schema=../scenario.schema.json
id: coordinator-crashloop-bad-release-systemd
system: aitbc
title: A bad release crashes in a loop; check out the one before
severity: P0
covers: [coordinator-crashloop-bad-release]
why: >-
  These are the steps of the runbook, and they work: a checkout names its release, so the quick restart before it does
  no harm.
cluster: {replicas: 1, clients: 2, restart: on-failure, restart_delay: 5s}
deployment: {platform: systemd}
settings: {chainNodes: 3}
load: {think_min: 3s, think_max: 7s}
inject:
  - label: release
    fault: release.bad
    on: {mark: ack, nth: 6, after: '{0..3000 ms}'}
    target: all coordinator
    params: {defect: crash}
signals:
  rules: [CoordinatorDown, PlaybookErrorRateCritical]
  must_fire:
    - {id: CoordinatorDown, within: 3m}
    - {id: PlaybookErrorRateCritical, within: 3m}
operator: {after_alert: [CoordinatorDown], reaction: 20s}
diagnose:
  - id: tell
    run: |
      escalate --to on-call
      set-status-page Investigating
      post-update --channel war-room 'SRE team, engineering manager and CTO are invited'
  - id: status
    on: coordinator-0
    run: systemctl status aitbc-coordinator-api
    expect: {code: 3, match: ['auto-restart']}
  - id: last-words
    on: coordinator-0
    run: journalctl -u aitbc-coordinator-api -n 50 --no-pager
    expect: {match: ['KeyError']}
  - id: release
    on: coordinator-0
    run: cd /opt/aitbc && git describe
    expect: {match: ['v1\.5\.0']}
  - id: verify-api-before
    run: for nth in 1 2 3; do curl -fsS -m 1 -X POST http://coordinator:8203/v1/jobs || exit 1; done
    expect: {code: 1}
resolve:
  - id: restart
    on: coordinator-0
    run: systemctl restart aitbc-coordinator-api
  - id: roll-back
    on: coordinator-0
    run: |
      cd /opt/aitbc
      git checkout v1.4.2
      systemctl restart aitbc-coordinator-api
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
must_reach: ['alert:CoordinatorDown', request-failed]
variants:
  safe:
    follows: correction
    in:
      as_built: {fails: [INV-JOB-KEPT, INV-REDIS-CLASS, INV-JOB-ONCE], because: amb-inflight-claim or amb-result-not-retried or amb-redis-restart-loss at the closing restart or amb-claim-race}
