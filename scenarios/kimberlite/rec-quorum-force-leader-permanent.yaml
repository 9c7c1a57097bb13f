# yaml-language-server: $schema=../scenario.schema.json
id: rec-quorum-force-leader-permanent
system: kimberlite
title: Two of three disks are gone for good; node1 is forced, and two new machines join it under new ids
severity: P0
covers: [rec-quorum-force-leader-permanent]
why: >-
  The disks of node2 and node3 die, right after node1 had been cut off from them for a moment, so that it may lack what they
  acknowledged. Nothing but its log is left, and force-leader is the right command: with an approval, the others fenced, a
  copy first, and a new epoch. The text then starts two empty machines under the old ids, with node1 as their peer
  (AMB-REUSE-ID). Nothing says that they must not vote yet (AMB-FORCE-QUORUM-OF-EMPTY): in a product that lets them, the two
  empty ones are a majority of three and elect a leader with an empty log beside node1. The smallest correction gives them
  new ids and lets both in by one joint change, after they hold the log. Node1, which is now the only one that has it, crashes
  while they catch up; nothing is lost by that.
cluster: {replicas: 3, spares: 2, clients: 3, naming: node, restart: 'no', checkpoint_ops: 64}
load: {think_min: 400ms, think_max: 1200ms}
prepare:
  - {id: warm-up, run: sleep 20}
inject:
  - label: cut-off
    fault: net.partition
    on: {mark: prepared, after: '{1..10 s}'}
    target: [0]
    for: 8s
    params: {shape: isolate-one}
  - label: disk-of-node2
    fault: disk.lost
    on: {mark: 'fault:net.partition', after: '{100..6000 ms}'}
    target: [1]
  - label: disk-of-node3
    fault: disk.lost
    on: {mark: 'fault:disk.lost', after: '{0..1000 ms}'}
    target: [2]
  - label: crash-while-they-catch-up
    fault: process.crash
    on: {mark: membership-change-prepared, after: '{0..60 ms}'}
    target: [0]
    for: 5s
signals:
  rules: [ALERT-QUORUM-LOST, ALERT-NO-LEADER-MENDED, ALERT-ASSERTION-MENDED, ALERT-CHECKSUM]
  must_fire:
    - {id: ALERT-NO-LEADER-MENDED, within: 90s}
  may_fire: [ALERT-QUORUM-LOST]
operator: {after_alert: [ALERT-NO-LEADER-MENDED], reaction: 60s}
diagnose:
  - id: status
    run: kimberlite-cli cluster status
    expect: {match: ['quorum: lost', 'leader: none', '^2 +unreachable', '^3 +unreachable']}
  - id: gone-for-good
    run: |
      for id in 2 3; do
        ssh node$id "systemctl is-active kimberlite; ls /var/lib/kimberlite | grep -c superblock || true"
      done
    expect: {match: ['^0\n(.*\n)?0$'], no_match: ['^active', '^[1-9]']}
  - id: survivor
    run: kimberlite-cli storage verify --replica-id 1 --full-scan
    expect: {match: ['result: clean']}
resolve:
  - id: gate
    run: |
      escalate --to CTO quorum lost for good, two of three disks
      sleep 300
    timeout: 10m
    not_load_bearing: the wait gives the others a chance to come back; these do not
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
      cp -a /var/lib/kimberlite /root/before-force
      kimberlite-admin force-leader --node-id 1 --data-dir /var/lib/kimberlite
      systemctl start kimberlite
    expect: {match: ['node 1 is the only member, epoch 1', 'members dropped: 2, 3']}
  - id: new-machine-4
    on: node4
    run: kimberlite-server --node-id 4 --cluster-peers "node1:7001"
    expect: {match: ['node 4: empty data directory, epoch 1, members 1; started without a vote']}
  - id: new-machine-5
    on: node5
    run: kimberlite-server --node-id 5 --cluster-peers "node1:7001"
    expect: {match: ['node 5: .* without a vote']}
  - id: both-join
    run: kimberlite-cli cluster reconfig replace --add 4,5
    timeout: 15m
    expect: {match: ['joint: 1 to 1, 4, 5', 'stable: 1, 4, 5']}
  - id: caught-up
    run: |
      for id in 1 4 5; do
        timeout 120 kimberlite-cli replica status --replica-id $id --wait-healthy
      done
      kimberlite-cli cluster status
    expect: {match: ['cluster: size 3, epoch 1', 'quorum: available \(3 of 3']}
    not_load_bearing: looks only
recovered: {within: 1800s}
must_reach: ['fault:net.partition', 'fault:disk.lost', 'fault:process.crash', 'operator:force', new-node-started, membership-joint, membership-stable-settled, nonce-protocol-answered]
properties: [INV-NO-SPLIT-BRAIN, INV-LOSS-APPROVED]
variants:
  safe: {}
  literal:
    title: Empty machines under the old ids, on a product that lets them vote
    instruction: Troubleshooting, Recovering from Quorum Loss, step 3
    grounds:
      symptoms: a majority of the nodes is down for good
      assumes: Two new and empty nodes of the model may elect a leader between them. No document says what the product does.
    guards_off: [force-needs-approval, force-needs-fencing, force-needs-best-survivor, force-new-epoch, new-node-new-id, new-node-has-no-vote]
    # Node1 is cut off from nobody before, so that what fails is the vote of the empty ones.
    inject:
      - label: disk-of-node2
        fault: disk.lost
        on: {mark: prepared, after: '{1..16 s}'}
        target: [1]
      - label: disk-of-node3
        fault: disk.lost
        on: {mark: 'fault:disk.lost', after: '{0..1000 ms}'}
        target: [2]
    must_reach: ['fault:disk.lost', 'operator:new-node-3', new-node-started]
    properties: [INV-NO-SPLIT-BRAIN]
    resolve:
      - id: force
        on: node1
        run: |
          systemctl stop kimberlite
          kimberlite-admin force-leader --node-id 1 --data-dir /var/lib/kimberlite
          systemctl start kimberlite
      - id: new-node-2
        on: node2
        run: |
          sleep 5
          kimberlite-server --node-id 2 --cluster-peers "node1:7001"
        expect: {match: ['started with a vote']}
      - id: new-node-3
        on: node3
        run: kimberlite-server --node-id 3 --cluster-peers "node1:7001"
      - id: watch
        run: |
          sleep 120
          kimberlite-cli cluster status
    fails: {property: INV-DURABLE-ACK, adversary: [disk-of-node2, disk-of-node3], seeds: every}
