# yaml-language-server: $schema=../scenario.schema.json
id: partition-network-policy
system: aitbc
title: Default deny isolates every chain node; restore the allow policy
severity: P0
covers: [partition-network-policy]
why: >-
  The runbook finds the missing policy and has no step for it. Flush, restart and delete leave the cause alone.
cluster: {replicas: 3, clients: 2}
load: {think_min: 3s, think_max: 7s}
inject:
  - label: policy
    fault: operator.mistake
    on: {mark: ack, nth: 6, after: '{0..3000 ms}'}
    target: all operator
    params:
      script: kubectl delete networkpolicy blockchain-node-netpol
signals:
  rules: [DerivedPeersLow, DerivedConsensusStalled, DerivedDivergence]
  must_fire:
    - {id: DerivedPeersLow, within: 2m}
    - {id: DerivedConsensusStalled, within: 2m}
operator: {after_alert: [DerivedPeersLow], reaction: 20s}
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
    expect: {match: ['^0$']}
  - id: deny
    run: kubectl describe networkpolicy default-deny-all-ingress -n default
    expect: {match: ['Allowing ingress traffic:\s+<none>']}
  - id: allow
    run: kubectl describe networkpolicy blockchain-node-netpol -n default
    expect: {code: 1, match: ['NotFound']}
  - id: dns
    run: kubectl exec -n default deployment/blockchain-node -- nslookup blockchain-node
    expect: {match: ['Address: 10\.96']}
  - id: verify-chain-before
    run: |
      for pod in $(kubectl get pods -n default -l app.kubernetes.io/name=blockchain-node -o jsonpath='{.items[*].metadata.name}'); do
        kubectl exec -n default $pod -- curl -s http://localhost:8080/rpc/head
      done | jq -se --argjson now "$(date +%s)" 'length == 5 and all(.timestamp > $now - 20)
        and (group_by(.height) | all(map(.hash) | unique | length == 1))'
    expect: {code: 1}
resolve:
  - id: restore-policy
    run: kubectl apply -f /srv/manifests/blockchain-node-netpol.json
    expect: {match: ['created']}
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
  - {id: war-room, act: post-update, about: war-room, within: 5m}
  - {id: level-2, act: escalate, about: secondary, within: 15m, while_open: true}
  - {id: e-mail, act: post-update, about: e-mail, within: 15m, while_open: true}
  - {id: level-3, act: escalate, about: manager, within: 30m, while_open: true}
  - {id: twitter, act: post-update, about: twitter, within: 30m, while_open: true}
  - {id: level-4, act: escalate, about: CTO, within: 1h, while_open: true}
recovered: {within: 5m}
must_reach: ['alert:DerivedPeersLow', chain-caught-up]
variants:
  safe:
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED, INV-JOB-ONCE], because: amb-endpoints-missing or amb-claim-race}
  literal:
    title: Flush, restart and delete
    instruction: Network Partition, recovery action 2 (Restart Network Components)
    grounds:
      symptoms: blockchain nodes do not communicate, and consensus is stalled or slow
      assumes: >-
        The investigation shows that a network policy is missing, and the operator does not put it back because no step says
        so.
    resolve:
      - id: flush
        run: |
          for pod in $(kubectl get pods -n default -l app.kubernetes.io/name=blockchain-node -o jsonpath='{.items[*].metadata.name}'); do
            kubectl exec -n default $pod -- iptables -F
          done
      - id: restart
        run: kubectl rollout restart deployment/blockchain-node -n default
      - id: delete-all
        run: kubectl delete pods -n default -l app.kubernetes.io/name=blockchain-node
    fails: {property: INV-RECOVERS, adversary: [policy], seeds: every}
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED, INV-JOB-ONCE], because: amb-endpoints-missing or amb-claim-race}
