# yaml-language-server: $schema=../scenario.schema.json
id: storage-retention-missing
system: aitbc
title: The retention job is suspended; resume it
severity: P2
covers: [storage-retention-missing]
why: >-
  The runbook describes the job and stops there. Its cleanup by age takes the audit log too, and leaves the job
  suspended.
cluster: {replicas: 3, clients: 2}
load: {think_min: 3s, think_max: 7s}
inject:
  - label: retention
    fault: node.old-logs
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
  - id: usage
    on: node-0
    run: du -sh /var/log/*
    expect: {match: ['6\dG\s+/var/log/aitbc']}
  - id: job
    run: |
      kubectl get cronjobs -n default
      kubectl describe cronjob log-cleanup -n default
    expect: {match: ['Suspend: +True']}
  - id: verify-storage-before
    run: ssh node-0 df -h / | awk 'NR == 2 { print; exit ($5 + 0 > 80) }'
    expect: {code: 1}
resolve:
  - id: resume
    run: |
      kubectl patch cronjob log-cleanup -n default -p '{"spec":{"suspend":false}}'
      kubectl create job cleanup-now --from=cronjob/log-cleanup -n default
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
must_reach: ['alert:PlaybookDiskCritical', old-log-removed]
variants:
  safe:
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED, INV-JOB-ONCE], because: amb-cronjob-does-not-exist or amb-claim-race}
  literal:
    title: Delete all logs older than a week
    instruction: Storage Issues, recovery action 2 (Force Cleanup)
    grounds:
      symptoms: disk space warnings or failed writes
      purpose: The step deletes logs that are older than a week, and the lost audit log is one of them.
    resolve:
      - id: delete-old
        on: node-0
        run: find /var/log -name "*.log" -mtime +7 -delete
    fails: {property: INV-EVIDENCE, adversary: [retention], seeds: every}
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED, INV-JOB-ONCE], because: amb-cronjob-does-not-exist or amb-claim-race}
