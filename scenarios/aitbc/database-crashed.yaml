# yaml-language-server: $schema=../scenario.schema.json
id: database-crashed
system: aitbc
title: The primary has crashed and its kubelet backs off; delete the pod
severity: P0
covers: [database-crashed]
why: >-
  After six crashes the next start is five minutes away. A rolling restart first makes a second pod, which waits for
  the volume of the first for ever.
cluster: {replicas: 3, clients: 2}
load: {think_min: 3s, think_max: 7s}
inject:
  - label: crash
    fault: pod.crashed-again
    on: {mark: ack, nth: 6, after: '{0..3000 ms}'}
    target: all postgresql
signals:
  rules: [PlaybookServiceDown, PlaybookErrorRateCritical, CoordinatorDown]
  must_fire:
    - {id: PlaybookServiceDown, within: 2m}
    - {id: PlaybookErrorRateCritical, within: 2m}
operator: {after_alert: [PlaybookServiceDown], reaction: 20s}
diagnose:
  - id: tell
    run: |
      escalate --to on-call
      set-status-page Investigating
      post-update --channel war-room 'SRE team, engineering manager and CTO are invited'
  - id: ready
    run: kubectl exec -n default deployment/postgresql -- pg_isready
    expect: {code: 1, match: ['container not found']}
  - id: describe
    run: kubectl describe pod -n default -l app.kubernetes.io/name=postgresql
    expect: {match: ['CrashLoopBackOff', 'OOMKilled']}
  - id: verify-database-before
    run: curl -fsS -m 1 --retry 3 --retry-delay 1 -X POST http://127.0.0.2:8011/v1/jobs || exit 1
    expect: {code: 1}
resolve:
  - id: delete-pod
    run: |
      kubectl delete pod -n default -l app.kubernetes.io/name=postgresql
      kubectl rollout status deployment/postgresql -n default --timeout=100s
  - id: replica-follows
    run: until kubectl exec -n default deployment/postgresql -- psql -U aitbc -tAc "SELECT count(*) FROM pg_stat_replication WHERE replay_lag < interval '5 seconds'" | grep -x 1; do sleep 5; done
  - id: verify-database
    run: curl -fsS -m 1 --retry 3 --retry-delay 1 -X POST http://127.0.0.2:8011/v1/jobs || exit 1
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
recovered: {within: 3m}
must_reach: ['alert:PlaybookServiceDown', pod-backs-off, postgres-recovered]
variants:
  safe:
    guards_off: [recreate-database]
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED, INV-JOB-ONCE], because: amb-postgres-is-statefulset or amb-claim-race}
  literal:
    title: Rolling restart on a volume for one pod
    instruction: Database Failure, recovery action 2 (Restart PostgreSQL)
    grounds:
      symptoms: database errors, failed transactions or a degraded service
      assumes: PostgreSQL is a deployment with a rolling update on a volume for one pod. The runbook does not show its manifest.
    guards_off: [recreate-database]
    resolve:
      - id: restart
        run: |
          kubectl rollout restart deployment/postgresql -n default
          sleep 10
          kubectl get events -n default --sort-by=.metadata.creationTimestamp | tail -20
    fails: {property: INV-RECOVERS, adversary: [crash], seeds: every}
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED, INV-JOB-ONCE], because: amb-postgres-is-statefulset or amb-claim-race}
