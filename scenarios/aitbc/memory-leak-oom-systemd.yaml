# yaml-language-server: $schema=../scenario.schema.json
id: memory-leak-oom-systemd
system: aitbc
title: A release leaks memory until its unit is killed; check out the one before
severity: P1
covers: [memory-leak-oom]
why: >-
  Here dmesg does show the kill. A restart and a higher limit make the health route answer in time while the leak goes on.
cluster: {replicas: 1, clients: 2, restart: on-failure, restart_delay: 5s}
deployment: {platform: systemd}
settings: {chainNodes: 3}
load: {think_min: 3s, think_max: 7s}
inject:
  - label: release
    fault: release.bad
    on: {mark: ack, nth: 6, after: '{0..3000 ms}'}
    target: all coordinator
    params: {defect: leak, minuteBytes: 40MiB}
signals:
  rules: [PlaybookMemoryCritical, CoordinatorDown, PlaybookErrorRateCritical]
  must_fire:
    - {id: PlaybookMemoryCritical, within: 6m}
  may_fire: [CoordinatorDown, PlaybookErrorRateCritical]
operator: {after_alert: [PlaybookMemoryCritical], reaction: 20s}
diagnose:
  - id: tell
    run: |
      escalate --to on-call
      set-status-page Investigating
  - id: kills
    on: coordinator-0
    run: |
      until dmesg | grep -i "killed process"; do sleep 10; done
      sleep 10
  - id: release
    on: coordinator-0
    run: cd /opt/aitbc && git describe
    expect: {match: ['v1\.5\.0']}
  - id: verify-resources-before
    on: coordinator-0
    run: |
      used() { curl -s http://localhost:8203/metrics | awk '/^container_memory_usage_bytes/ { print $2 }'; }
      before=$(used)
      sleep 10
      test "$(used)" -le "$before"
    expect: {code: 1}
resolve:
  - id: roll-back
    on: coordinator-0
    run: |
      cd /opt/aitbc
      git checkout v1.4.2
      systemctl restart aitbc-coordinator-api
  - id: verify-resources
    on: coordinator-0
    run: |
      used() { curl -s http://localhost:8203/metrics | awk '/^container_memory_usage_bytes/ { print $2 }'; }
      before=$(used)
      sleep 10
      test "$(used)" -le "$before"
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
recovered: {within: 5m}
must_reach: ['alert:PlaybookMemoryCritical', unit-oom-killed]
variants:
  safe:
    follows: correction
    in:
      as_built: {fails: [INV-REDIS-CLASS, INV-JOB-KEPT, INV-JOB-ONCE], because: amb-redis-restart-loss at the closing restart or amb-inflight-claim or amb-result-not-retried or amb-claim-race}
