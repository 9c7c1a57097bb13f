# yaml-language-server: $schema=../scenario.schema.json
id: ts1-cause4-corrupt
system: kimberlite
title: No leader because one node lost its state to a bad disk while another is down
severity: P0
covers: [ts1-cause4-corrupt]
why: >-
  node3 has no power, and node2's disk decays: first records, which it repairs from node1, then the superblock, without which
  nobody knows what node2 promised. It waits without a vote, rightly, and node1 alone is no quorum. The text sends the
  operator to the recovery from corruption, whose branch for a lost quorum stops all nodes and copies the backup over
  them (AMB-CORRUPT-BRANCH): node1 holds the only copy of what was acknowledged since node3 went down, and it is
  overwritten, without anybody's approval. The smallest correction is to ask first which nodes are missing and which are
  corrupt: with power node3 is the second vote, node1 brings it up to date, and node2 learns everything from both.
# No checkpoint is due before the restore, so that every entry on the disks still counts.
cluster: {replicas: 3, clients: 3, naming: node, restart: on-failure, checkpoint_ops: 224}
load: {think_min: 1s, think_max: 2s}
prepare:
  - {id: before, run: sleep 20}
  - id: nightly-backup
    run: |
      setup-backup --name node1 --replica-id 1
      setup-backup --name node2 --replica-id 2
      setup-backup --name node3 --replica-id 3
    expect: {match: ['backed up to op \d+\n.*backed up to op \d+\n.*backed up to op \d+']}
  - {id: after, run: sleep 10}
inject:
  - label: third-node-down
    fault: host.down
    on: {mark: prepared, after: '{500..3000 ms}'}
    target: [2]
    params: {mode: mix, bootUs: '{500..2000 ms}'}
  - label: rot
    fault: disk.bit-rot
    on: {mark: 'fault:host.down', after: '{5..10 s}'}
    target: [1]
    params: {zone: journal-prepares, units: 200}
  - label: restarted
    fault: process.crash
    on: {mark: 'fault:disk.bit-rot', after: '{0..1000 ms}'}
    target: [1]
    params: {cause: crash}
  - label: superblock-gone
    fault: disk.file-lost
    on: {mark: 'fault:process.crash', after: '{8..14 s}'}
    target: [1]
    params: {zone: superblock}
signals:
  rules: [ALERT-NO-LEADER, ALERT-NO-LEADER-MENDED, ALERT-CHECKSUM, ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-ALL-DOWN-MENDED, ALERT-ASSERTION-MENDED, ALERT-CLOCK-OFFSET]
  must_fire:
    - {id: ALERT-NO-LEADER, within: 120s}
  may_fire: [ALERT-NO-LEADER-MENDED, ALERT-CHECKSUM, ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST]
operator: {after_alert: [ALERT-NO-LEADER], reaction: 20s}
diagnose:
  - id: status-pages
    run: |
      for node in node1 node2 node3; do
          curl -s -m 5 http://$node:9090/status | jq -c '[.node_id, .status, .is_leader]'
      done
    expect: {match: ['^\[1,"(view-change|normal)",false\]\n\[2,"recovering",false\]\n*$']}
  # Neither a partition (cause 1) nor clocks (cause 2): the two that answer reach each other and agree on the time.
  - id: ports
    on: node1
    run: |
      nc -zv -w 5 node2 7001
      nc -zv -w 5 node3 7001 2>&1 || true
      kimberlite-cli replica clock-offset --replica-id 1
      kimberlite-cli replica clock-offset --replica-id 2
    expect: {match: ['node2 .* 7001 .* succeeded', 'node3 .* port 7001 .* timed out'], no_match: ['offset -?\d{3,}']}
  # Not simply a majority that is down (cause 3): two of three run.
  - id: units
    run: |
      for node in node1 node2; do
          ssh $node "systemctl status kimberlite" | grep Active
      done
    expect: {match: ['(.*Active: active \(running\).*\n){2}']}
  - id: corrupt
    run: |
      for node in node1 node2; do
          echo "== $node"
          ssh $node 'grep -i "corrupt\|invalid\|checksum" /var/log/kimberlite/server.log' || true
      done
    expect: {match: ['== node1\n== node2\n.*Checksum mismatch']}
  - id: what-else
    on: node2
    run: journalctl -u kimberlite -n 1000 --no-pager | tail -20
    expect: {match: ['superblock unreadable: starting as recovering, without a vote']}
resolve:
  - id: escalate
    run: |
      escalate --to "Platform Engineering" "quorum lost: node3 without power, node2 corrupt"
      escalate --to CTO "corruption on node2"
      escalate --to "Compliance Officer" "corruption on node2"
  - id: look-at-node1
    run: kimberlite-cli storage verify --replica-id 1 --full-scan
    expect: {match: ['hash chain: valid', 'result: clean']}
  - id: no-restore
    run: decide node1 is clean and complete, node3 only lacks power, nothing is restored
  - {id: power-for-node3, run: mend third-node-down}
  - id: one-leader
    run: |
      for id in 1 3 2; do
          timeout 120 kimberlite-cli replica status --replica-id $id --wait-healthy
      done
      kimberlite-cli cluster status
    timeout: 10m
    expect: {match: ['quorum: available \(3 of 3', 'leader: replica [123]']}
  - id: verify
    run: |
      sleep 20
      for id in 1 2 3; do
          kimberlite-cli storage verify --replica-id $id --full-scan | tail -1
      done
    expect: {match: ['result: clean.*\n.*result: clean.*\n.*result: clean']}
gates:
  - {id: esc-quorum-lost, act: escalate, about: Platform Engineering, within: 1m, after_step: what-else}
  - {id: esc-corruption-cto, act: escalate, about: CTO, within: 15m, after_step: corrupt}
  - {id: esc-corruption-compliance, act: escalate, about: Compliance Officer, within: 15m, after_step: corrupt}
recovered: {within: 3600s}
must_reach: ['fault:host.down', 'fault:disk.bit-rot', 'fault:disk.file-lost', faulty-slot-found, superblock-lost, nonce-protocol-answered, vote-regained]
properties: [INV-LOSS-APPROVED]
variants:
  safe:
    title: The node without power is brought back; the clean and the returned node are the quorum
    guards_off: [copy-in-keeps-newer]
  literal:
    title: The quorum is lost, so all nodes that answer are restored from the nightly backup
    instruction: Troubleshooting, Recovering from Corruption, step 4
    grounds:
      symptoms: the cluster has no leader
      departs: >-
        The operator leaves out cause 3 of the same section, which says to start the failed node, and restores a backup
        instead.
    guards_off: [copy-in-keeps-newer]
    must_reach: ['fault:host.down', 'fault:disk.file-lost', superblock-lost, 'operator:restore-1']
    gates: []
    resolve:
      - {id: stop-1, on: node1, run: systemctl stop kimberlite}
      - {id: stop-2, on: node2, run: systemctl stop kimberlite}
      - id: restore-2
        on: node2
        run: &copy rsync -av backup/ /var/lib/kimberlite/
        expect: {match: ['log/', 'superblock']}
      - {id: restore-1, on: node1, run: *copy}
      - {id: start-1, on: node1, run: systemctl start kimberlite}
      - {id: start-2, on: node2, run: systemctl start kimberlite}
      - id: watch
        run: |
          for id in 1 2; do
              timeout 120 kimberlite-cli replica status --replica-id $id --wait-healthy
          done
    fails: {property: INV-LOSS-APPROVED, adversary: [third-node-down, superblock-gone], seeds: every}
