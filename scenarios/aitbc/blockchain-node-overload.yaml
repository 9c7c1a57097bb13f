# yaml-language-server: $schema=../scenario.schema.json
id: blockchain-node-overload
system: aitbc
title: The one chain node is overloaded; raise its limit
severity: P1
covers: [blockchain-node-overload]
why: >-
  Replicas add nothing to the throughput of a chain. At the seed commit each of them produces under the same identity
  and imports nothing, so three replicas are three chains, and no node notices.
cluster: {replicas: 3, clients: 2}
load: {think_min: 3s, think_max: 7s}
settings: {nodeProfile: seed_poa, chainNodes: 1}
inject:
  - label: surge
    fault: load.surge
    on: {mark: ack, nth: 6, after: '{0..3000 ms}'}
    target: all blockchain-node
    params: {milliCpu: 950}
signals:
  rules: [PlaybookCpuWarning, DerivedConsensusStalled, DerivedDivergence]
  must_fire:
    - {id: PlaybookCpuWarning, within: 6m}
operator: {after_alert: [PlaybookCpuWarning], reaction: 20s}
diagnose:
  - id: tell
    run: |
      escalate --to on-call
      set-status-page Investigating
  - id: top
    run: kubectl top pods -n default -l app.kubernetes.io/name=blockchain-node
    expect: {match: ['950m']}
  - id: verify-resources-before
    run: |
      limit=$(kubectl get deployment/blockchain-node -o jsonpath='{.spec.template.spec.containers[0].resources.limits.cpu}')
      kubectl top pods -n default -l app.kubernetes.io/name=blockchain-node --no-headers | awk -v limit="${limit%m}" '{ print } $2 + 0 > 0.8 * limit { hot = 1 } END { exit hot || NR == 0 }'
    expect: {code: 1}
resolve:
  - id: raise-limit
    run: |
      kubectl patch deployment blockchain-node -p '{"spec":{"template":{"spec":{"containers":[{"name":"blockchain-node","resources":{"limits":{"cpu":"2000m","memory":"4Gi"}}}]}}}}'
      kubectl rollout status deployment/blockchain-node -n default --timeout=100s
  - id: two-blocks
    run: sleep 25
  - id: verify-resources
    run: |
      limit=$(kubectl get deployment/blockchain-node -o jsonpath='{.spec.template.spec.containers[0].resources.limits.cpu}')
      kubectl top pods -n default -l app.kubernetes.io/name=blockchain-node --no-headers | awk -v limit="${limit%m}" '{ print } $2 + 0 > 0.8 * limit { hot = 1 } END { exit hot || NR == 0 }'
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
    in:
      as_built: {fails: [INV-HEIGHT-MONO, INV-JOB-ONCE], because: amb-ephemeral-chain or amb-claim-race}
  literal:
    title: Scale the chain to 3
    instruction: High CPU/Memory Usage, recovery action 1 (Scale Services)
    grounds:
      symptoms: answers are slow, or pods run out of memory
      assumes: >-
        The chain runs as one node, and every replica signs under the same identity. The operator takes only the second
        command of the step.
    resolve:
      - id: scale
        run: kubectl scale deployment/blockchain-node --replicas=3 -n default
    fails: {property: INV-ONE-PROPOSER, adversary: [surge], seeds: every}
    in:
      as_built: {fails: [INV-ONE-PROPOSER, INV-JOB-ONCE], because: as in intended or amb-claim-race}
