# yaml-language-server: $schema=../scenario.schema.json
id: cpu-saturation-coordinator-systemd
system: aitbc
title: The coordinator runs at its CPU quota; raise the quota
severity: P1
covers: [cpu-saturation-coordinator]
why: >-
  The runbook looks for the word limit among the unit's properties, and the quota has another name. A restart sheds no
  load, and the route that is timed needs no worker.
cluster: {replicas: 1, clients: 2, restart: on-failure, restart_delay: 5s}
deployment: {platform: systemd}
settings: {chainNodes: 3}
load: {think_min: 3s, think_max: 7s}
inject:
  - label: surge
    fault: load.surge
    on: {mark: ack, nth: 6, after: '{0..3000 ms}'}
    target: all coordinator
    params: {milliCpu: 450}
signals:
  rules: [PlaybookCpuWarning, PlaybookLatencyCritical, CoordinatorDown]
  must_fire:
    - {id: PlaybookCpuWarning, within: 6m}
  may_fire: [PlaybookLatencyCritical]
operator: {after_alert: [PlaybookCpuWarning], reaction: 20s}
diagnose:
  - id: tell
    run: |
      escalate --to on-call
      set-status-page Investigating
  - id: quota
    on: coordinator-0
    run: systemctl show aitbc-coordinator-api -p CPUQuotaPerSecUSec
    expect: {match: ['=500ms']}
  - id: verify-resources-before
    on: coordinator-0
    run: curl -s http://localhost:8203/metrics | awk '/^container_cpu_used_ratio/ { print; well = $2 <= 0.8 } END { exit !well }'
    expect: {code: 1}
resolve:
  - id: raise-quota
    on: coordinator-0
    run: |
      mkdir -p /etc/systemd/system/aitbc-coordinator-api.service.d
      printf '[Service]\n%s\n' CPUQuota=200% > /etc/systemd/system/aitbc-coordinator-api.service.d/override.conf
      systemctl daemon-reload
  - id: verify-resources
    on: coordinator-0
    run: curl -s http://localhost:8203/metrics | awk '/^container_cpu_used_ratio/ { print; well = $2 <= 0.8 } END { exit !well }'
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
must_reach: ['alert:PlaybookCpuWarning', cpu-throttled]
variants:
  safe:
    follows: correction
    in:
      as_built: {fails: [INV-REDIS-CLASS, INV-JOB-ONCE], because: amb-redis-restart-loss at the closing restart or amb-claim-race}
