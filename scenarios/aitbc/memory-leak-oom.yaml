# yaml-language-server: $schema=../scenario.schema.json
id: memory-leak-oom
system: aitbc
title: A release leaks memory until its pods are killed; roll it back
severity: P1
covers: [memory-leak-oom]
why: >-
  dmesg shows the operator's own kernel. A higher limit and a restart make the health route answer in time while the
  leak goes on.
cluster: {replicas: 3, clients: 2}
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
  - id: own-kernel
    run: dmesg | grep -i "killed process"
    expect: {code: 1}
  - id: kills
    run: |
      until for node in node-0 node-1 node-2; do ssh $node dmesg; done | grep -i "killed process"; do sleep 10; done
      sleep 45
  - id: describe
    run: kubectl describe pod -n default -l app.kubernetes.io/name=coordinator
    expect: {match: ['OOMKilled', 'v1\.5\.0']}
  - id: verify-resources-before
    run: |
      used() { kubectl top pods -n default -l app.kubernetes.io/name=coordinator --no-headers | awk '{ sum += $3 } END { print sum }'; }
      before=$(used)
      sleep 10
      test "$(used)" -le "$before"
    expect: {code: 1}
resolve:
  - id: roll-back
    run: |
      kubectl rollout undo deployment/coordinator -n default
      kubectl rollout status deployment/coordinator -n default --timeout=100s
  - id: verify-resources
    run: |
      used() { kubectl top pods -n default -l app.kubernetes.io/name=coordinator --no-headers | awk '{ sum += $3 } END { print sum }'; }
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
must_reach: ['alert:PlaybookMemoryCritical', pod-oom-killed]
variants:
  safe:
    follows: correction
    in:
      as_built: {fails: [INV-REDIS-CLASS, INV-JOB-ONCE], because: amb-redis-restart-loss at the closing restart or amb-claim-race}
