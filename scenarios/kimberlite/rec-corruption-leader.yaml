# yaml-language-server: $schema=../scenario.schema.json
id: rec-corruption-leader
system: kimberlite
title: The leader's log is corrupt; it alone is stopped, a clean follower takes over
severity: P0
covers: [rec-corruption-leader]
why: >-
  Node2's disk flips bits in its log, and node2 has just become the leader. The text asks whether the node is the leader,
  and for a leader it stops every node and copies the nightly backup over all of them (AMB-CORRUPT-BRANCH, AMB-RSYNC,
  AMB-RESTORE-SAME-ID). Being the leader ends with the first step, the stop; the two followers hold every acknowledged
  operation, and the copy takes the cluster back to the night, under the same ids, with clients that were told otherwise.
  The smallest correction: stop the leader alone, let a follower take over, and start node2 again. It reads its log, finds
  the damage and fetches those entries from its peers; deleting the log, as the text does with a follower, would mend no
  more and cost it its vote meanwhile.
cluster: {replicas: 3, clients: 3, naming: node, restart: 'no', checkpoint_ops: 192}
load: {think_min: 800ms, think_max: 1600ms}
prepare:
  - {id: before, run: sleep 20}
  - id: nightly-backup
    run: |
      setup-backup --name node1 --replica-id 1
      setup-backup --name node2 --replica-id 2
      setup-backup --name node3 --replica-id 3
    expect: {match: ['backed up to op \d+\n.*backed up to op \d+\n.*backed up to op \d+']}
  - {id: after, run: sleep 20}
inject:
  - label: rot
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
  # The leadership moves on to node2, whose disk goes on to decay.
  - label: handed-over
    fault: process.crash
    on: {mark: entry-repaired, host: 1, after: '{3..5 s}'}
    target: [0]
    for: '{200..1500 ms}'
    params: {cause: exit}
  - label: more-rot
    fault: disk.bit-rot
    on: {mark: 'operator:who-leads', after: '{0..100 ms}'}
    target: [1]
    params: {zone: journal-prepares, units: 256}
signals:
  rules: [ALERT-CHECKSUM, ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-NO-LEADER-MENDED, ALERT-ALL-DOWN-MENDED, ALERT-ASSERTION-MENDED, ALERT-CLOCK-OFFSET]
  must_fire:
    - {id: ALERT-CHECKSUM, within: 90s}
  may_fire: [ALERT-REPLICA-UNHEALTHY]
operator: {after_alert: [ALERT-CHECKSUM], reaction: 20s}
diagnose:
  - id: who-leads
    run: kimberlite-cli cluster status
    expect: {match: ['leader: replica 2,']}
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
  - id: escalate
    run: |
      escalate --to CTO "corruption on node2"
      escalate --to "Compliance Officer" "corruption on node2"
  - id: follower-took-over
    run: |
      sleep 10
      kimberlite-cli cluster status
      kimberlite-cli storage verify --replica-id 1 --full-scan | tail -1
      kimberlite-cli storage verify --replica-id 3 --full-scan | tail -1
    expect: {match: ['leader: replica [13],', 'quorum: available \(2 of 3', 'result: clean.*\n.*result: clean']}
    not_load_bearing: looks; it would hold the operator back if no clean majority were there
  - id: keep-a-copy
    on: node2
    run: cp -a /var/lib/kimberlite/log /root/damaged-log
    not_load_bearing: evidence, before the repair writes over it
  - id: start
    on: node2
    run: systemctl start kimberlite
  - id: watch
    run: timeout 120 kimberlite-cli replica status --replica-id 2 --wait-healthy
    expect: {match: ['"status": *"normal"']}
  - id: verify-again
    run: kimberlite-cli storage verify --replica-id 2 --full-scan
    expect: {match: ['result: clean']}
    not_load_bearing: looks only
recovered: {within: 3600s}
must_reach: ['fault:disk.bit-rot', faulty-slot-found, view-started, entry-repaired]
properties: [INV-EVIDENCE-FIRST]
variants:
  safe:
    guards_off: [copy-in-keeps-newer]
    gates:
      - {id: esc-corruption-cto, act: escalate, about: CTO, within: 15m}
      - {id: esc-corruption-compliance, act: escalate, about: Compliance Officer, within: 15m}
  literal:
    title: Every node is stopped and the nightly backup copied over all of them
    instruction: Troubleshooting, Recovering from Corruption, step 4
    grounds:
      symptoms: a node detects corruption
      assumes: >-
        The effect of copying a backup over a data directory is that of our file layout, and nobody has accepted the loss
        since the backup.
    guards_off: [copy-in-keeps-newer]
    must_reach: ['fault:disk.bit-rot', faulty-slot-found, 'operator:restore-3']
    properties: [INV-LOSS-APPROVED]
    resolve:
      - {id: stop-1, on: node1, run: systemctl stop kimberlite}
      - {id: stop-3, on: node3, run: systemctl stop kimberlite}
      - id: restore-1
        on: node1
        run: &copy rsync -av backup/ /var/lib/kimberlite/
        expect: {match: ['log/', 'superblock']}
      - {id: restore-2, on: node2, run: *copy}
      - {id: restore-3, on: node3, run: *copy}
      - {id: start-1, on: node1, run: systemctl start kimberlite}
      - {id: start-2, on: node2, run: systemctl start kimberlite}
      - {id: start-3, on: node3, run: systemctl start kimberlite}
      - id: watch
        run: |
          for id in 1 2 3; do
            timeout 120 kimberlite-cli replica status --replica-id $id --wait-healthy
          done
    fails: {property: INV-LOSS-APPROVED, adversary: [rot, restarted, handed-over], seeds: every}
