# yaml-language-server: $schema=../scenario.schema.json
id: partition-lost-peering
system: aitbc
title: Two followers never peer again; restart their containers in place
severity: P1
covers: [partition-lost-peering]
why: >-
  The chain lies on the pods themselves. When all go at once it begins again at height 1, and even deleting only the
  two loses the transactions that they alone have accepted. A container that restarts keeps the emptyDir of its pod.
cluster: {replicas: 3, clients: 2}
load: {think_min: 3s, think_max: 7s}
inject:
  - label: stale
    fault: net.half-open
    on: {mark: ack, nth: 6, after: '{0..3000 ms}'}
    target: [8, 9]
signals:
  rules: [DerivedPeersLow, DerivedConsensusStalled, DerivedDivergence]
  must_fire:
    - {id: DerivedPeersLow, within: 2m}
  may_fire: [DerivedConsensusStalled]
operator: {after_alert: [DerivedPeersLow], reaction: 20s}
diagnose:
  - id: tell
    run: |
      escalate --to on-call
      set-status-page Investigating
  - id: peers
    run: |
      for pod in $(kubectl get pods -n default -l app.kubernetes.io/name=blockchain-node -o jsonpath='{.items[*].metadata.name}'); do
        kubectl exec -n default $pod -- curl -s http://localhost:8080/v1/peers | jq '. | length'
      done
    expect: {match: ['^0$', '^2$']}
  - id: verify-chain-before
    run: |
      for pod in $(kubectl get pods -n default -l app.kubernetes.io/name=blockchain-node -o jsonpath='{.items[*].metadata.name}'); do
        kubectl exec -n default $pod -- curl -s http://localhost:8080/rpc/head
      done | jq -se --argjson now "$(date +%s)" 'length == 5 and all(.timestamp > $now - 20)
        and (group_by(.height) | all(map(.hash) | unique | length == 1))'
    expect: {code: 1}
resolve:
  - id: restart-in-place
    run: |
      for pod in $(kubectl get pods -n default -l app.kubernetes.io/name=blockchain-node -o jsonpath='{.items[*].metadata.name}'); do
        [ "$(kubectl exec -n default $pod -- curl -s http://localhost:8080/v1/peers | jq '. | length')" = 0 ] || continue
        kubectl exec -n default $pod -- kill 1
        sleep 2
        kubectl rollout status deployment/blockchain-node -n default --timeout=100s
      done
  - id: two-blocks
    run: sleep 25
  - id: verify-chain
    run: |
      for pod in $(kubectl get pods -n default -l app.kubernetes.io/name=blockchain-node -o jsonpath='{.items[*].metadata.name}'); do
        kubectl exec -n default $pod -- curl -s http://localhost:8080/rpc/head
      done | jq -se --argjson now "$(date +%s)" 'length == 5 and all(.timestamp > $now - 20)
        and (group_by(.height) | all(map(.hash) | unique | length == 1))'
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
must_reach: ['alert:DerivedPeersLow', chain-caught-up]
variants:
  safe:
    guards_off: [chain-volume]
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED, INV-JOB-ONCE], because: amb-endpoints-missing or amb-claim-race}
  literal:
    title: Delete all pods at once
    instruction: Network Partition, recovery action 3 (Force Re-peering)
    grounds:
      symptoms: blockchain nodes do not communicate, and consensus is stalled or slow
      departs: >-
        The operator leaves out recovery actions 1 and 2, and the rolling restart among them. The chain is lost only because
        its pods have no volume.
    guards_off: [chain-volume]
    resolve:
      - id: delete-all
        run: kubectl delete pods -n default -l app.kubernetes.io/name=blockchain-node
    fails: {property: INV-HEIGHT-MONO, adversary: [stale], seeds: every}
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED, INV-JOB-ONCE], because: amb-endpoints-missing or amb-claim-race}
