# yaml-language-server: $schema=../scenario.schema.json
id: coordinator-database-unreachable
system: aitbc
title: The coordinators cannot reach the database; restore their egress policy
severity: P0
covers: [coordinator-database-unreachable]
why: >-
  Every data route fails while the pods are ready. The health route touches nothing, and the sample request gets a 405
  that curl counts as success.
cluster: {replicas: 3, clients: 2}
load: {think_min: 3s, think_max: 7s}
inject:
  - label: policy
    fault: operator.mistake
    on: {mark: ack, nth: 6, after: '{0..3000 ms}'}
    target: all operator
    params:
      script: kubectl delete networkpolicy coordinator-to-postgresql
signals:
  rules: [PlaybookErrorRateCritical, PlaybookLatencyCritical, CoordinatorDown]
  must_fire:
    - {id: PlaybookErrorRateCritical, within: 2m}
  may_fire: [PlaybookLatencyCritical]
operator: {after_alert: [PlaybookErrorRateCritical], reaction: 20s}
diagnose:
  - id: tell
    run: |
      escalate --to on-call
      set-status-page Investigating
      post-update --channel war-room 'SRE team, engineering manager and CTO are invited'
  - id: path
    run: kubectl exec -n default deployment/coordinator -- nc -z -w 3 postgresql 5432
    expect: {code: 1}
  - id: logs
    run: kubectl logs -n default deployment/coordinator --tail=100
    expect: {match: ['timed out']}
  - id: ready
    run: kubectl exec -n default deployment/postgresql -- pg_isready
    expect: {match: ['accepting connections']}
  - id: policies
    run: kubectl get networkpolicies -n default
    expect: {match: ['default-deny-all-egress'], no_match: ['coordinator-to-postgresql']}
  - id: verify-api-before
    run: for nth in 1 2 3; do curl -fsS -m 1 -X POST http://127.0.0.2:8011/v1/jobs || exit 1; done
    expect: {code: 1}
resolve:
  - id: restore-policy
    run: kubectl apply -f /srv/manifests/coordinator-to-postgresql.json
    expect: {match: ['created']}
  - id: verify-api
    run: for nth in 1 2 3; do curl -fsS -m 1 -X POST http://127.0.0.2:8011/v1/jobs || exit 1; done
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
must_reach: ['alert:PlaybookErrorRateCritical', request-failed]
variants:
  safe:
    guards_off: [health-asks-database]
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED, INV-JOB-ONCE], because: amb-postgres-is-statefulset or amb-claim-race}
  literal:
    title: Restart, and verify by the health route
    instruction: Coordinator API Outage, Verification
    grounds:
      symptoms: all endpoints answer 503 or 504, and health checks and job submissions fail
      departs: >-
        The investigation shows that the database is unreachable, and the health check passes throughout. The operator
        restarts the coordinator instead of going to the section Database Failure.
    guards_off: [health-asks-database]
    resolve:
      - id: restart
        run: |
          kubectl rollout restart deployment/coordinator -n default
          kubectl rollout status deployment/coordinator -n default --timeout=100s
      - id: verify-api
        run: |
          curl -f http://127.0.0.2:8011/v1/health &&
            curl -X GET http://127.0.0.2:8011/v1/jobs -H "X-API-Key: test-key"
        expect: {match: ['Method Not Allowed']}
    fails: {property: INV-VERIFY, adversary: [policy], seeds: every}
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED, INV-JOB-ONCE], because: amb-postgres-is-statefulset or amb-claim-race}
