id: replaced-then-dark
system: kimberlite
title: Two of three nodes were replaced; seconds later the new three lose power for a moment
severity: P0
covers: [replaced-then-dark]
why: A power cut of a healthy cluster of three heals by itself.
cluster: {replicas: 3, spares: 2, clients: 3, naming: node, restart: 'always', checkpoint_ops: 192, journal_slots: 384}
load: {think_min: 400ms, think_max: 1200ms}
prepare:
  - {id: warm-up, run: sleep 20}
  - {id: new-4, on: node4, run: 'kimberlite-server --node-id 4 --cluster-peers "node1:7001,node2:7001,node3:7001"'}
  - {id: new-5, on: node5, run: 'kimberlite-server --node-id 5 --cluster-peers "node1:7001,node2:7001,node3:7001"'}
  - id: replace
    run: kimberlite-cli cluster reconfig replace --remove 2,3 --add 4,5
    timeout: 10m
    expect: {match: ['stable: 1, 4, 5']}
  - id: switch-off
    run: |
      ssh node2 "systemctl stop kimberlite" || true
      ssh node3 "systemctl stop kimberlite" || true
      kimberlite-cli cluster status
inject:
  - label: dark
    fault: host.power-loss
    on: {mark: prepared, after: '{1..5 s}'}
    target: [0, 3, 4]
    params: {outageUs: 2s}
signals:
  rules: [ALERT-QUORUM-LOST, ALERT-NO-LEADER-MENDED, ALERT-CHECKSUM]
  must_fire: []
operator: {start: 20s, reaction: 1s}
diagnose:
  - {id: status, run: kimberlite-cli cluster status}
resolve:
  - {id: wait, run: sleep 60}
  - id: look
    run: |
      kimberlite-cli cluster status
      for id in 1 4 5; do kimberlite-cli replica status --replica-id $id | grep -E 'status|op_number|commit'; done
    expect: {match: ['quorum: available \(3 of 3']}
recovered: {within: 1800s}
heals_alone: power comes back
must_reach: ['fault:host.power-loss']
variants:
  safe: {}
