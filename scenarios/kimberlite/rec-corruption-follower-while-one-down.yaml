# yaml-language-server: $schema=../scenario.schema.json
id: rec-corruption-follower-while-one-down
system: kimberlite
title: A follower's log is deleted while the third node is down
severity: P0
covers: [rec-corruption-follower-while-one-down]
why: >-
  node2's disk flips bits, and while the operator works node3 is down, so node1 holds the only complete and clean copy of
  what was acknowledged since. The text asks one question, whether the node is a follower, and has its log deleted
  (AMB-WIPE-FOLLOWER). Then node1 crashes and node3 returns with its old log: {empty, stale} is a majority. If the wiped
  node still votes, as if an empty log were what it had promised, the two elect a log without the acknowledged operations;
  only a commit number in its superblock above node3's head could stop them, and nothing writes one often. Without its vote
  there is no leader until node1 is back, and then nothing is missing. What is rehearsed is whether the text's deletion is
  safe, not whether it is needed: the modelled server also repairs damaged entries from its peers when it starts.
# No checkpoint is due before the log is deleted, so every entry on the disks still counts.
cluster: {replicas: 3, clients: 3, naming: node, restart: 'no', checkpoint_ops: 192}
load: {think_min: 800ms, think_max: 1600ms}
prepare:
  - {id: warm-up, run: sleep 20}
inject:
  - label: first-rot
    fault: disk.bit-rot
    on: {mark: prepared, after: '{500..3000 ms}'}
    target: [1]
    params: {zone: journal-prepares, units: 256}
  - label: restarted
    fault: process.crash
    on: {mark: 'fault:disk.bit-rot', after: '{0..1000 ms}'}
    target: [1]
    for: '{200..1500 ms}'
    params: {cause: exit}
  - label: third-node-down
    fault: host.down
    on: {mark: 'fault:process.crash', after: '{4..9 s}'}
    target: [2]
    until: {mark: 'operator:start', after: '{0..2000 ms}'}
    params: {mode: mix, bootUs: '{500..2000 ms}'}
  # The node repaired what it still needed from node1 by itself; the disk goes on to decay.
  - label: more-rot
    fault: disk.bit-rot
    on: {mark: 'alert:ALERT-CHECKSUM', after: '{1..15 s}'}
    target: [1]
    params: {zone: journal-prepares, units: 256}
  - label: leader-crashes
    fault: process.crash
    on: {mark: 'operator:start'}
    target: [0]
    params: {cause: oom-kill}
signals:
  rules: [ALERT-CHECKSUM, ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-NO-LEADER-MENDED, ALERT-ALL-DOWN-MENDED, ALERT-ASSERTION-MENDED, ALERT-CLOCK-OFFSET]
  must_fire:
    - {id: ALERT-CHECKSUM, within: 60s}
  # Stopping the second of three nodes, as the text asks, takes the quorum.
  may_fire: [ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-NO-LEADER-MENDED]
operator: {after_alert: [ALERT-CHECKSUM], reaction: 20s}
diagnose:
  - id: mismatch
    on: node2
    run: journalctl -u kimberlite -n 1000 --no-pager
    expect: {match: ['Checksum mismatch']}
  - id: stop
    on: node2
    run: systemctl stop kimberlite
  - id: verify
    on: node2
    run: kimberlite-admin verify --data-dir /var/lib/kimberlite
    expect: {code: 1, match: ['corrupted segment log/', 'result: \d+ corrupted']}
resolve:
  - id: delete
    on: node2
    run: rm -rf /var/lib/kimberlite/log/*
  - id: start
    on: node2
    run: systemctl start kimberlite
  - id: no-leader
    run: |
      sleep 30
      kimberlite-cli cluster status
    expect: {match: ['quorum: lost', 'leader: none']}
  - id: leader-returns
    on: node1
    run: systemctl start kimberlite
  - id: watch
    run: timeout 120 kimberlite-cli replica status --replica-id 2 --wait-healthy
    expect: {match: ['"status": *"normal"']}
recovered: {within: 1800s}
must_reach: ['fault:host.down', 'fault:disk.bit-rot', faulty-slot-found, journal-lost, nonce-protocol-answered, vote-regained]
variants:
  safe:
    title: The wiped follower comes back without a vote until it has recovered from its peers (the correction is the guard)
    guards_off: [wipe-needs-clean-quorum, wipe-needs-evidence]
  literal:
    title: The wiped follower votes with its empty log
    instruction: Troubleshooting, Recovering from Corruption, step 3
    grounds:
      symptoms: a node detects corruption
      assumes: An emptied or restored replica of the model votes at once. No document says what the product does.
    guards_off: [wipe-needs-clean-quorum, wipe-needs-evidence, lost-journal-loses-vote]
    resolve:
      - id: delete
        on: node2
        run: rm -rf /var/lib/kimberlite/log/*
      - id: start
        on: node2
        run: systemctl start kimberlite
      - id: watch
        run: timeout 120 kimberlite-cli replica status --replica-id 2 --wait-healthy
        expect: {match: ['"status": *"normal"']}
    must_reach: ['fault:host.down', 'fault:disk.bit-rot', journal-lost]
    fails:
      property: INV-DURABLE-ACK
      adversary: [third-node-down, leader-crashes]
      seeds: every
