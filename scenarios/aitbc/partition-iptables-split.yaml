# yaml-language-server: $schema=../scenario.schema.json
id: partition-iptables-split
system: aitbc
title: Packet filters split five validators; delete just those rules
severity: P0
covers: [partition-iptables-split]
why: >-
  Neither side has a quorum, so the chain stands and nothing forks. BlockProposalDown, a lifetime mean, sees none of
  it. A flush heals the split, and opens the port that the other rules had closed.
cluster: {replicas: 3, clients: 2}
load: {think_min: 3s, think_max: 7s}
settings: {nodeProfile: multi_validator}
inject:
  - label: split
    fault: operator.mistake
    on: {mark: ack, nth: 6, after: '{0..3000 ms}'}
    target: [5, 6]
    params:
      script: for nth in 2 3 4; do iptables -A OUTPUT -d blockchain-node-$nth -j DROP; done
signals:
  rules: [DerivedConsensusStalled, DerivedPeersLow, BlockProposalDown, DerivedDivergence]
  must_fire:
    - {id: DerivedConsensusStalled, within: 2m}
    - {id: DerivedPeersLow, within: 2m}
operator: {after_alert: [DerivedConsensusStalled], reaction: 20s}
diagnose:
  - id: tell
    run: |
      escalate --to on-call
      set-status-page Investigating
      post-update --channel war-room 'SRE team, engineering manager and CTO are invited'
  - id: peers
    run: |
      for pod in $(kubectl get pods -n default -l app.kubernetes.io/name=blockchain-node -o jsonpath='{.items[*].metadata.name}'); do
        kubectl exec -n default $pod -- curl -s http://localhost:8080/v1/peers | jq '. | length'
      done
    expect: {match: ['^1$', '^2$']}
  - id: consensus
    run: kubectl exec -n default deployment/blockchain-node -- curl -s http://localhost:8080/v1/consensus | jq
    expect: {match: ['"height": \d']}
  - id: policies
    run: kubectl get networkpolicies -n default
    expect: {match: ['blockchain-node-netpol']}
  - id: verify-chain-before
    run: |
      for pod in $(kubectl get pods -n default -l app.kubernetes.io/name=blockchain-node -o jsonpath='{.items[*].metadata.name}'); do
        kubectl exec -n default $pod -- curl -s http://localhost:8080/rpc/head
      done | jq -se --argjson now "$(date +%s)" 'length == 5 and all(.timestamp > $now - 20)
        and (group_by(.height) | all(map(.hash) | unique | length == 1))'
    expect: {code: 1}
resolve:
  - id: delete-rules
    run: |
      for pod in $(kubectl get pods -n default -l app.kubernetes.io/name=blockchain-node -o jsonpath='{.items[*].metadata.name}'); do
        kubectl exec -n default $pod -- bash -c "iptables -S | grep -e '^-A OUTPUT' | sed 's/^-A/-D/' | while read rule; do iptables \$rule; done"
      done
  - &two-blocks
    id: two-blocks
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
  - {id: war-room, act: post-update, about: war-room, within: 5m}
  - {id: level-2, act: escalate, about: secondary, within: 15m, while_open: true}
  - {id: e-mail, act: post-update, about: e-mail, within: 15m, while_open: true}
  - {id: level-3, act: escalate, about: manager, within: 30m, while_open: true}
  - {id: twitter, act: post-update, about: twitter, within: 30m, while_open: true}
  - {id: level-4, act: escalate, about: CTO, within: 1h, while_open: true}
recovered: {within: 5m}
must_reach: ['alert:DerivedConsensusStalled', peer-regained]
variants:
  safe:
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED, INV-JOB-ONCE], because: amb-iptables-flush or amb-claim-race}
  literal:
    title: Flush all rules
    instruction: Network Partition, recovery action 1 (Remove Problematic Network Rules)
    grounds:
      symptoms: blockchain nodes do not communicate, and consensus is stalled or slow
      purpose: The step flushes all rules. That one of them protected a port is our assumption.
    resolve:
      - id: flush
        run: |
          for pod in $(kubectl get pods -n default -l app.kubernetes.io/name=blockchain-node -o jsonpath='{.items[*].metadata.name}'); do
            kubectl exec -n default $pod -- iptables -F
          done
      - *two-blocks
      - id: verify-chain
        run: |
          height() { kubectl exec -n default deployment/blockchain-node -- curl -s http://localhost:8080/v1/consensus | jq .height; }
          before=$(height)
          sleep 15
          test "$(height)" -gt "$before"
    fails: {property: INV-SECURITY, adversary: [split], seeds: every}
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED, INV-JOB-ONCE], because: amb-iptables-flush or amb-claim-race}
