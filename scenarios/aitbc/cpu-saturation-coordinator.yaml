# yaml-language-server: $schema=../scenario.schema.json
id: cpu-saturation-coordinator
system: aitbc
title: The coordinators run at their CPU limit; raise the limit of the container by its real name
severity: P1
covers: [cpu-saturation-coordinator]
why: >-
  The alert takes five minutes, the whole target. The patch merges containers by name, and the chart calls this one
  aitbc-coordinator: the API server turns it down.
cluster: {replicas: 3, clients: 2}
load: {think_min: 3s, think_max: 7s}
inject:
  - label: surge
    fault: load.surge
    on: {mark: ack, nth: 6, after: '{0..3000 ms}'}
    target: all coordinator
    params: {milliCpu: 2700}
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
  - id: top
    run: |
      kubectl top pods -n default
      kubectl top nodes
    expect: {match: ['coordinator\S+ +900m']}
  - id: limits
    run: kubectl describe pod -n default -l app.kubernetes.io/name=coordinator | grep -A 10 Limits
    expect: {match: ['cpu: +1000m']}
  - id: metrics
    run: curl -s http://127.0.0.2:8011/metrics | grep -E "(cpu|memory)"
    expect: {match: ['cpu_used_ratio.* 0\.9']}
  - id: verify-resources-before
    run: |
      limit=$(kubectl get deployment/coordinator -o jsonpath='{.spec.template.spec.containers[0].resources.limits.cpu}')
      kubectl top pods -n default -l app.kubernetes.io/name=coordinator --no-headers | awk -v limit="${limit%m}" '{ print } $2 + 0 > 0.8 * limit { hot = 1 } END { exit hot || NR == 0 }'
    expect: {code: 1}
resolve:
  - id: raise-limit
    run: |
      kubectl patch deployment coordinator -p '{"spec":{"template":{"spec":{"containers":[{"name":"aitbc-coordinator","resources":{"limits":{"cpu":"2000m","memory":"4Gi"}}}]}}}}'
      kubectl rollout status deployment/coordinator -n default --timeout=100s
  - id: verify-resources
    run: |
      limit=$(kubectl get deployment/coordinator -o jsonpath='{.spec.template.spec.containers[0].resources.limits.cpu}')
      kubectl top pods -n default -l app.kubernetes.io/name=coordinator --no-headers | awk -v limit="${limit%m}" '{ print } $2 + 0 > 0.8 * limit { hot = 1 } END { exit hot || NR == 0 }'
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
must_reach: ['alert:PlaybookCpuWarning', cpu-throttled, pod-ready]
variants:
  safe:
    guards_off: [runbook-names]
    in:
      as_built: {fails: [INV-REDIS-CLASS, INV-JOB-ONCE], because: amb-redis-restart-loss at the closing restart or amb-claim-race}
  literal:
    title: Patch the container coordinator
    instruction: High CPU/Memory Usage, recovery action 2 (Increase Resource Limits)
    grounds:
      symptoms: answers are slow, or pods run out of memory
      assumes: The container has the name that the Helm chart gives it, while the deployment has the runbook's name.
    guards_off: [runbook-names]
    resolve:
      - id: raise-limit
        run: kubectl patch deployment coordinator -p '{"spec":{"template":{"spec":{"containers":[{"name":"coordinator","resources":{"limits":{"cpu":"2000m","memory":"4Gi"}}}]}}}}'
    fails: {property: INV-STEP-AS-EXPECTED, adversary: [surge], seeds: every}
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED, INV-JOB-ONCE], because: as in intended or amb-claim-race}
