# yaml-language-server: $schema=../scenario.schema.json
id: storage-log-growth
system: aitbc
title: Debug logs fill a node; keep their first lines, lower the level and truncate
severity: P1
covers: [storage-log-growth]
why: >-
  df shows the operator's own disk. The runbook saves the tail of one pod and empties the file, whose first lines said
  who raised the level; and the disk fills again.
cluster: {replicas: 3, clients: 2}
load: {think_min: 3s, think_max: 7s}
inject:
  - label: debug
    fault: node.debug-logs
    on: {mark: ack, nth: 6, after: '{0..3000 ms}'}
    target: [11]
signals:
  rules: [PlaybookDiskCritical]
  must_fire:
    - {id: PlaybookDiskCritical, within: 2m}
operator: {after_alert: [PlaybookDiskCritical], reaction: 20s}
diagnose:
  - id: tell
    run: |
      escalate --to on-call
      set-status-page Investigating
  - id: own-disk
    run: df -h
    expect: {match: ['30% /$']}
  - id: large-files
    on: node-0
    run: find /var/log -name "*.log" -size +100M
    expect: {match: ['containers/coordinator']}
  - id: verify-storage-before
    run: ssh node-0 df -h / | awk 'NR == 2 { print; exit ($5 + 0 > 80) }'
    expect: {code: 1}
resolve:
  - id: keep
    run: open-ticket --title 'node-0 is full' "$(ssh node-0 'head -100 /var/log/containers/coordinator*.log')"
  - id: lower-level
    run: |
      kubectl set env deployment/coordinator -n default LOG_LEVEL=info
      kubectl rollout status deployment/coordinator -n default --timeout=100s
  - id: truncate
    on: node-0
    run: truncate -s 0 /var/log/containers/coordinator*.log
  - id: verify-storage
    run: ssh node-0 df -h / | awk 'NR == 2 { print; exit ($5 + 0 > 80) }'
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
recovered: {within: 10m}
must_reach: ['alert:PlaybookDiskCritical', pod-ready]
variants:
  safe:
    in:
      as_built: {fails: [INV-REDIS-CLASS, INV-JOB-ONCE], because: amb-redis-restart-loss at the closing restart or amb-claim-race}
  literal:
    title: Save 1000 lines and truncate
    instruction: Storage Issues, immediate action 3 (Clean up logs)
    grounds:
      symptoms: disk space warnings or failed writes
      purpose: The step empties the log, and the lost line is a line of that log.
    resolve:
      - id: truncate
        on: node-0
        run: kubectl logs -n default deployment/coordinator --tail=1000 > /tmp/coordinator.log && truncate -s 0 /var/log/containers/coordinator*.log
    fails: {property: INV-EVIDENCE, adversary: [debug], seeds: every}
    in:
      as_built: {fails: [INV-EVIDENCE, INV-JOB-ONCE], because: as in intended or amb-claim-race}
