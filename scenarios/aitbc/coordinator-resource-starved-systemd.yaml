# yaml-language-server: $schema=../scenario.schema.json
id: coordinator-resource-starved-systemd
system: aitbc
title: The coordinator is starved at its CPU quota; raise the quota
severity: P1
covers: [coordinator-resource-starved]
why: >-
  The runbook opens an editor and names no setting. Its verification needs no worker, so it passes after the quick
  restart already.
cluster: {replicas: 1, clients: 2, restart: on-failure, restart_delay: 5s}
deployment: {platform: systemd}
settings: {chainNodes: 3}
load: {think_min: 3s, think_max: 7s}
inject:
  - label: surge
    fault: load.surge
    on: {mark: ack, nth: 6, after: '{0..3000 ms}'}
    target: all coordinator
    params: {milliCpu: 700}
signals:
  rules: [PlaybookLatencyCritical, PlaybookErrorRateCritical, CoordinatorDown]
  must_fire:
    - {id: PlaybookLatencyCritical, within: 2m}
  may_fire: [PlaybookErrorRateCritical]
operator: {after_alert: [PlaybookLatencyCritical], reaction: 20s}
diagnose:
  - id: tell
    run: |
      escalate --to on-call
      set-status-page Investigating
  - id: quota
    on: coordinator-0
    run: systemctl show aitbc-coordinator-api -p CPUQuotaPerSecUSec
    expect: {match: ['=500ms']}
  - id: verify-api-before
    run: for nth in 1 2 3; do curl -fsS -m 1 -X POST http://coordinator:8203/v1/jobs || exit 1; done
    expect: {code: 1}
resolve:
  - id: raise-quota
    on: coordinator-0
    run: |
      mkdir -p /etc/systemd/system/aitbc-coordinator-api.service.d
      printf '[Service]\n%s\n' CPUQuota=200% > /etc/systemd/system/aitbc-coordinator-api.service.d/override.conf
      systemctl daemon-reload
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
  - {id: level-2, act: escalate, about: secondary, within: 15m, while_open: true}
  - {id: e-mail, act: post-update, about: e-mail, within: 15m, while_open: true}
  - {id: level-3, act: escalate, about: manager, within: 30m, while_open: true}
recovered: {within: 2m}
must_reach: ['alert:PlaybookLatencyCritical', cpu-throttled, request-slow]
variants:
  safe:
    in:
      as_built: {fails: [INV-REDIS-CLASS, INV-JOB-ONCE], because: amb-redis-restart-loss at the closing restart or amb-claim-race}
  literal:
    title: Restart, and verify by the health route
    instruction: Coordinator API Outage, Verification
    grounds:
      symptoms: all endpoints answer 503 or 504, and health checks and job submissions fail
      departs: The operator leaves out the step that raises the unit's resources, and only restarts it.
    resolve:
      - id: restart
        on: coordinator-0
        run: systemctl restart aitbc-coordinator-api
      - id: verify-api
        on: coordinator-0
        run: |
          curl -f http://localhost:8203/health &&
            curl -X GET http://localhost:8203/v1/jobs -H "X-API-Key: test-key"
    fails: {property: INV-VERIFY, adversary: [surge], seeds: every}
    in:
      as_built: {fails: [INV-VERIFY, INV-JOB-ONCE], because: as in intended or amb-claim-race}
