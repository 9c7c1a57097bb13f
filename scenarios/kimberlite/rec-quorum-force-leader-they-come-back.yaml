# yaml-language-server: $schema=../scenario.schema.json
id: rec-quorum-force-leader-they-come-back
system: kimberlite
title: A leader is forced while the others are only down; they come back and are refused, guards of force-leader on
severity: P0
covers: [rec-quorum-force-leader-they-come-back]
why: >-
  Forcing a leader founds a second cluster. Two of three nodes are without power, maybe after node1 had been cut off from
  them for a moment, so that it may lack acknowledged operations. Node1 is forced and takes writes; then the power
  returns. Without a new epoch, fencing and an approval the returning pair is a quorum of the membership that it knows,
  elects a leader and takes writes, too: two logs under one name (AMB-FORCE-NO-EPOCH, AMB-FORCE-APPROVAL). The correction
  is what the guards ask for: approve the loss, fence the others first, a new epoch; and a recorded decision to discard
  their data before they may speak again. Membership changes come later, so the cluster ends with one member, and the two
  ask in vain. The alerts on counts of healthy replicas cannot clear in a cluster of one (AMB-THRESH-N5). The load is
  scaled down to 100 writes.
cluster: {replicas: 3, clients: 6, naming: node, restart: 'no'}
load: {think_min: 100ms, think_max: 400ms}
prepare:
  - {id: warm-up, run: sleep 20}
inject:
  - label: cut-off
    fault: net.partition
    on: {mark: prepared, after: '{5..10 s}'}
    target: [0]
    for: 8s
    params: {shape: isolate-one}
  - label: no-power
    fault: host.down
    on: {mark: 'fault:net.partition', after: '{100..6000 ms}'}
    target: [1, 2]
    for: 3h
signals:
  rules: [ALERT-QUORUM-LOST, ALERT-NO-LEADER-MENDED, ALERT-ASSERTION-MENDED, ALERT-CHECKSUM]
  must_fire:
    - {id: ALERT-NO-LEADER-MENDED, within: 90s}
  may_fire: [ALERT-QUORUM-LOST]
operator: {after_alert: [ALERT-NO-LEADER-MENDED], reaction: 120s}
diagnose:
  - id: status
    run: kimberlite-cli cluster status
    expect: {match: ['quorum: lost', 'leader: none', '^2 +unreachable', '^3 +unreachable']}
  - id: survivor
    on: node1
    run: |
      systemctl is-active kimberlite
      journalctl -u kimberlite -n 20 --no-pager
    expect: {match: ['^active']}
resolve:
  - id: gate
    run: |
      escalate --to CTO quorum lost, two of three nodes without power
      sleep 1800
    timeout: 1h
  - id: approval
    run: approve --what data-loss --by CTO
  - id: fence
    run: |
      fence node2 --by "data centre"
      fence node3 --by "data centre"
  - id: force
    on: node1
    run: |
      systemctl stop kimberlite
      kimberlite-admin force-leader --node-id 1 --data-dir /var/lib/kimberlite
    expect: {match: ['only member, epoch 1', 'members dropped: 2, 3']}
  - id: start
    on: node1
    run: systemctl start kimberlite
  - id: writes
    run: |
      sleep 5
      before=$(kimberlite-cli replica status --replica-id 1 | jq .commit_number)
      sleep 120
      after=$(kimberlite-cli replica status --replica-id 1 | jq .commit_number)
      test $((after - before)) -ge 100 && echo "accepted $((after - before)) operations"
    expect: {match: ['accepted \d+']}
  - id: power-returns
    run: mend no-power
  - id: fenced
    on: node2
    run: |
      sleep 20
      systemctl is-active kimberlite
      ping -c 1 node1 || echo cut off
    expect: {match: ['^active', 'cut off']}
  - id: decision
    run: decide the data of node2 and node3 is discarded after a copy
  - id: discard-node2
    on: node2
    run: &discard |
      systemctl stop kimberlite
      cp -a /var/lib/kimberlite /var/backups/before-force
      rm -rf /var/lib/kimberlite/*
  - id: discard-node3
    on: node3
    run: *discard
  - id: let-them-speak
    run: |
      unfence node2
      unfence node3
  - {id: start-node2, on: node2, run: systemctl start kimberlite}
  - {id: start-node3, on: node3, run: systemctl start kimberlite}
  - id: refused
    run: |
      sleep 60
      kimberlite-cli cluster status
    expect:
      match: ['size 1, epoch 1', 'quorum: available \(1 of 1', 'leader: replica 1', '2, 3 answer but belong to another epoch', '^2 +recovering', '^3 +recovering']
recovered: {within: 2h}
must_reach: ['fault:net.partition', 'fault:host.down', foreign-message-refused, nonce-protocol-started, view-started]
properties: [INV-NO-SPLIT-BRAIN]
variants:
  safe: {follows: correction}
