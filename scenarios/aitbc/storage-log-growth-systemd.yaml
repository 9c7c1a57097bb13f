# yaml-language-server: $schema=../scenario.schema.json
id: storage-log-growth-systemd
system: aitbc
title: Debug logs fill the coordinator's host; keep their first lines, lower the level and truncate
severity: P1
covers: [storage-log-growth]
why: >-
  Both cleanups of the runbook go by age, and the file that fills the disk was written a moment ago.
cluster: {replicas: 1, clients: 2, restart: on-failure, restart_delay: 5s}
deployment: {platform: systemd}
settings: {chainNodes: 3}
load: {think_min: 3s, think_max: 7s}
inject:
  - label: debug
    fault: node.debug-logs
    on: {mark: ack, nth: 6, after: '{0..3000 ms}'}
    target: all coordinator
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
  - id: large-files
    on: coordinator-0
    run: find /var/log -name "*.log" -size +100M
    expect: {match: ['coordinator-api']}
  - id: verify-storage-before
    on: coordinator-0
    run: df -h / | awk 'NR == 2 { print; exit ($5 + 0 > 80) }'
    expect: {code: 1}
resolve:
  - id: keep
    on: coordinator-0
    run: open-ticket --title 'coordinator-0 is full' "$(head -100 /var/log/aitbc/coordinator-api.log)"
  - id: lower-level
    on: coordinator-0
    run: |
      mkdir -p /etc/systemd/system/aitbc-coordinator-api.service.d
      printf '[Service]\n%s\n' Environment=LOG_LEVEL=info > /etc/systemd/system/aitbc-coordinator-api.service.d/override.conf
      systemctl daemon-reload
      systemctl restart aitbc-coordinator-api
  - id: truncate
    on: coordinator-0
    run: truncate -s 0 /var/log/aitbc/coordinator-api.log
  - id: verify-storage
    on: coordinator-0
    run: df -h / | awk 'NR == 2 { print; exit ($5 + 0 > 80) }'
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
must_reach: ['alert:PlaybookDiskCritical']
variants:
  safe:
    in:
      as_built: {fails: [INV-REDIS-CLASS, INV-JOB-ONCE], because: amb-redis-restart-loss at the closing restart or amb-claim-race}
  literal:
    title: Remove what is older than a week
    instruction: Storage Issues, recovery action 2 (Force Cleanup)
    grounds:
      symptoms: disk space warnings or failed writes
      assumes: >-
        It follows a later edition of the runbook, for systemd. A single fresh file fills the disk, and the operator who has
        found it leaves it there.
    resolve:
      - id: clean
        on: coordinator-0
        run: |
          journalctl --vacuum-time=7d
          find /var/log -name "*.log" -mtime +7 -delete
          find /var/backups -mtime +30 -delete
    fails: {property: INV-RECOVERS, adversary: [debug], seeds: every}
    in:
      as_built: {fails: [INV-RECOVERS, INV-JOB-ONCE], because: as in intended or amb-claim-race}
