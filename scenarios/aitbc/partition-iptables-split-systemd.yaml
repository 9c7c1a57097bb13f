# yaml-language-server: $schema=../scenario.schema.json
id: partition-iptables-split-systemd
system: aitbc
title: Firewalls part three followers from the hub; delete just those rules
severity: P0
covers: [partition-iptables-split]
why: >-
  Under systemd the flush empties the firewall of the host, and no new pod ever puts it back.
cluster: {replicas: 1, clients: 2}
deployment: {platform: systemd}
load: {think_min: 3s, think_max: 7s}
inject:
  - label: split
    fault: operator.mistake
    on: {mark: ack, nth: 6, after: '{0..3000 ms}'}
    target: [5, 6]
    params:
      script: for nth in 2 3 4; do iptables -A OUTPUT -d blockchain-node-$nth -j DROP; done
signals:
  rules: [DerivedConsensusStalled, DerivedPeersLow, DerivedDivergence]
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
    run: for nth in 0 1 2 3 4; do ssh blockchain-node-$nth "curl -s http://localhost:8202/rpc/peers | jq '. | length'"; done
    expect: {match: ['^1$', '^2$']}
  - id: rules
    on: blockchain-node-0
    run: iptables -L -n
    expect: {match: ['DROP']}
  - id: verify-chain-before
    run: |
      for nth in 0 1 2 3 4; do
        curl -s http://blockchain-node-$nth:8202/rpc/head
      done | jq -se --argjson now "$(date +%s)" 'length == 5 and all(.timestamp > $now - 20)
        and (group_by(.height) | all(map(.hash) | unique | length == 1))'
    expect: {code: 1}
resolve:
  - id: delete-rules
    run: |
      for nth in 0 1; do
        ssh blockchain-node-$nth "iptables -S | grep -e '^-A OUTPUT' | sed 's/^-A/-D/' | while read rule; do iptables \$rule; done"
      done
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
  - {id: war-room, act: post-update, about: war-room, within: 5m}
  - {id: level-2, act: escalate, about: secondary, within: 15m, while_open: true}
  - {id: e-mail, act: post-update, about: e-mail, within: 15m, while_open: true}
  - {id: level-3, act: escalate, about: manager, within: 30m, while_open: true}
  - {id: twitter, act: post-update, about: twitter, within: 30m, while_open: true}
  - {id: level-4, act: escalate, about: CTO, within: 1h, while_open: true}
recovered: {within: 5m}
must_reach: ['alert:DerivedConsensusStalled', chain-caught-up]
variants:
  safe:
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED, INV-JOB-ONCE], because: amb-endpoints-missing or amb-claim-race}
  literal:
    title: Flush all rules
    instruction: Network Partition, recovery action 1 (Remove Problematic Network Rules)
    grounds:
      symptoms: blockchain nodes do not communicate, and consensus is stalled or slow
      purpose: The step flushes all rules. That one of them protected a port is our assumption.
    resolve:
      - id: flush
        run: for nth in 0 1; do ssh blockchain-node-$nth iptables -F; done
    fails: {property: INV-SECURITY, adversary: [split], seeds: every}
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED, INV-JOB-ONCE], because: amb-endpoints-missing or amb-claim-race}
