# yaml-language-server: $schema=../scenario.schema.json
id: storage-postgres-volume-full
system: aitbc
title: The volume of PostgreSQL is full; expand the claim beyond its present size
severity: P0
covers: [storage-postgres-volume-full]
why: >-
  A server that cannot write its WAL stops, and cannot start. The production volume has 200 Gi, so "expanding" it to
  100 Gi is refused.
cluster: {replicas: 3, clients: 2}
load: {think_min: 3s, think_max: 7s}
per_host: {0: {disk: {capacity: 200GiB}}}
inject:
  - label: full
    fault: disk.full
    on: {mark: ack, nth: 6, after: '{0..3000 ms}'}
    target: all postgresql
    params: {percent: 100}
signals:
  rules: [PlaybookDiskCritical, PlaybookErrorRateCritical, PlaybookServiceDown, CoordinatorDown]
  must_fire:
    - {id: PlaybookDiskCritical, within: 2m}
    - {id: PlaybookErrorRateCritical, within: 150s}
  may_fire: [PlaybookServiceDown]
operator: {after_alert: [PlaybookDiskCritical], reaction: 20s}
diagnose:
  - id: tell
    run: |
      escalate --to on-call
      set-status-page Investigating
      post-update --channel war-room 'SRE team, engineering manager and CTO are invited'
  - id: own-disk
    run: df -h
    expect: {match: ['30% /$']}
  - id: logs
    run: kubectl logs -n default deployment/postgresql --tail=100
    expect: {match: ['No space left']}
  - id: claim
    run: |
      kubectl get pvc -n default
      kubectl describe pvc postgresql-data -n default
    expect: {match: ['Capacity: +200Gi']}
  - id: errors-page
    run: sleep 30
  - id: verify-database-before
    run: curl -fsS -m 1 --retry 3 --retry-delay 1 -X POST http://127.0.0.2:8011/v1/jobs || exit 1
    expect: {code: 1}
resolve:
  - id: expand
    run: kubectl patch pvc postgresql-data -p '{"spec":{"resources":{"requests":{"storage":"300Gi"}}}}'
    expect: {match: ['patched']}
  - id: restart
    run: |
      kubectl rollout restart deployment/postgresql -n default
      kubectl rollout status deployment/postgresql -n default --timeout=100s
  - id: replica-follows
    run: until kubectl exec -n default deployment/postgresql -- psql -U aitbc -tAc "SELECT count(*) FROM pg_stat_replication WHERE replay_lag < interval '5 seconds'" | grep -x 1; do sleep 5; done
  - id: verify-storage
    run: kubectl exec -n default deployment/postgresql -- df -h /var/lib/postgresql/data | awk 'NR == 2 { print; exit ($5 + 0 > 80) }'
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
recovered: {within: 10m}
must_reach: ['alert:PlaybookDiskCritical', postgres-volume-full, postgres-recovered]
variants:
  safe:
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED, INV-JOB-ONCE], because: amb-postgres-is-statefulset or amb-claim-race}
  literal:
    title: Expand to 100 Gi
    instruction: Storage Issues, recovery action 1 (Expand Storage)
    grounds:
      symptoms: disk space warnings or failed writes
      assumes: The volume already has 200 Gi. The operator has seen that, and still types the example's 100 Gi.
    resolve:
      - id: expand
        run: kubectl patch pvc postgresql-data -p '{"spec":{"resources":{"requests":{"storage":"100Gi"}}}}'
      - id: restart
        run: kubectl rollout restart deployment/postgresql -n default
    fails: {property: INV-STEP-AS-EXPECTED, adversary: [full], seeds: every}
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED, INV-JOB-ONCE], because: amb-postgres-is-statefulset or amb-claim-race}
