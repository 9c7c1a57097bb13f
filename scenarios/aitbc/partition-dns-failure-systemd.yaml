# yaml-language-server: $schema=../scenario.schema.json
id: partition-dns-failure-systemd
system: aitbc
title: A restarted chain node finds no peers while DNS is down; repair DNS and restart nothing
severity: P1
covers: [partition-dns-failure]
why: >-
  Connections that stand need no names. The restart cuts them all, and turns one lonely node into five.
cluster: {replicas: 1, clients: 2, restart: on-failure, restart_delay: 5s}
deployment: {platform: systemd}
load: {think_min: 3s, think_max: 7s}
inject:
  - label: dns
    fault: net.dns-down
    on: {mark: ack, nth: 6, after: '{0..3000 ms}'}
    target: all operator
  - label: crash
    fault: process.crash
    on: {mark: 'struck:dns', after: 2s}
    target: [8]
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
    run: for nth in 0 1 2 3 4; do ssh blockchain-node-$nth "curl -s http://localhost:8202/rpc/peers | jq '. | length'"; done
    expect: {match: ['^0$', '^3$']}
  - id: dns
    on: blockchain-node-0
    run: nslookup blockchain-node
    expect: {code: 1, match: ['no servers could be reached']}
  - id: verify-chain-before
    run: |
      for nth in 0 1 2 3 4; do
        curl -s http://blockchain-node-$nth:8202/rpc/head
      done | jq -se --argjson now "$(date +%s)" 'length == 5 and all(.timestamp > $now - 20)
        and (group_by(.height) | all(map(.hash) | unique | length == 1))'
    expect: {code: 1}
resolve:
  - id: repair-dns
    run: |
      escalate --to 'platform team'
      mend dns
  - id: two-blocks
    run: sleep 25
  - id: verify-chain
    run: |
      for nth in 0 1 2 3 4; do
        curl -s http://blockchain-node-$nth:8202/rpc/head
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
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED, INV-JOB-ONCE], because: amb-endpoints-missing or amb-claim-race}
  literal:
    title: Restart the nodes
    instruction: Network Partition, recovery action 3 (Force Re-peering)
    grounds:
      symptoms: blockchain nodes do not communicate, and consensus is stalled or slow
      departs: The investigation shows that names do not resolve, and the operator restarts the nodes all the same.
    resolve:
      - id: restart
        run: for nth in 0 1 2 3 4; do ssh blockchain-node-$nth systemctl restart aitbc-blockchain-node; done
      - id: others-keep-their-peers
        run: sleep 10; for nth in 0 1 2 3 4; do ssh blockchain-node-$nth "curl -s http://localhost:8202/rpc/peers | jq '. | length'"; done
        expect: {match: ['^[1-4]$']}
    fails: {property: INV-STEP-AS-EXPECTED, adversary: [dns, crash], seeds: every}
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED, INV-JOB-ONCE], because: amb-endpoints-missing or amb-claim-race}
