# yaml-language-server: $schema=../scenario.schema.json
id: partition-lost-peering-systemd
system: aitbc
title: Two followers never peer again; restart their units
severity: P1
covers: [partition-lost-peering]
why: >-
  The runbook restarts and asks the node that the operator is on. On the hub the height rises, whatever has become of
  the followers.
cluster: {replicas: 1, clients: 2}
deployment: {platform: systemd}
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
    run: for nth in 0 1 2 3 4; do ssh blockchain-node-$nth "curl -s http://localhost:8202/rpc/peers | jq '. | length'"; done
    expect: {match: ['^0$', '^2$']}
  - id: verify-chain-before
    run: |
      for nth in 0 1 2 3 4; do
        curl -s http://blockchain-node-$nth:8202/rpc/head
      done | jq -se --argjson now "$(date +%s)" 'length == 5 and all(.timestamp > $now - 20)
        and (group_by(.height) | all(map(.hash) | unique | length == 1))'
    expect: {code: 1}
resolve:
  - id: restart-lagging
    run: for nth in 3 4; do ssh blockchain-node-$nth systemctl restart aitbc-blockchain-node; done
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
    follows: correction
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED, INV-JOB-ONCE], because: amb-endpoints-missing or amb-claim-race}
