# yaml-language-server: $schema=../scenario.schema.json
id: ts6-cause1-disk
system: kimberlite
title: A dying disk corrupts a follower's log; the disk is replaced when two clean copies exist
severity: P0
covers: [ts6-cause1-disk]
why: >-
  node2's disk goes bad: some sectors cannot be read, which the device knows and SMART shows, and some return flipped
  bits, which only checksums show. The text sends the operator to the recovery from corruption, which deletes the log of a
  follower (AMB-WIPE-FOLLOWER) and leaves it on the same disk. node3 is down meanwhile, so the only other copy of what was
  acknowledged since is on node1. node1 dies at the moment when the emptied node2 starts and node3 returns: {empty, stale}
  elect, and acknowledged operations are gone. The smallest correction is an order: first node3 back and caught up,
  both others verified, then the disk replaced, which the text forgets. The emptied node may vote even then: the
  other one of any majority knows everything, and no guard is needed.
# No checkpoint is due before the log is deleted, so every entry on the disks still counts.
cluster: {replicas: 3, clients: 3, naming: node, restart: 'no', checkpoint_ops: 192}
load: {think_min: 800ms, think_max: 1600ms}
prepare:
  - {id: warm-up, run: sleep 20}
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
  - label: third-node-down
    fault: host.down
    on: {mark: 'fault:process.crash', after: '{4..9 s}'}
    target: [2]
    until: {mark: 'operator:start', after: '{0..2000 ms}'}
    params: {mode: mix, bootUs: '{500..2000 ms}'}
  # The node repaired what it still needed from node1 by itself; the disk goes on to decay.
  - label: more-rot
    fault: disk.bit-rot
    on: {mark: 'alert:ALERT-CHECKSUM', after: '{1..10 s}'}
    target: [1]
    params: {zone: journal-prepares, units: 256}
  - label: unreadable
    fault: disk.latent-error
    on: {mark: 'fault:disk.bit-rot', nth: 2}
    target: [1]
    params: {zone: journal-prepares, slot: '{1..20}'}
  - label: unreadable-too
    fault: disk.latent-error
    on: {mark: 'fault:disk.bit-rot', nth: 2}
    target: [1]
    params: {zone: journal-prepares, slot: '{21..40}'}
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
  - id: counter
    on: node2
    run: curl -s http://localhost:9090/metrics | grep kmb_checksum_failures_total
    expect: {match: ['^kmb_checksum_failures_total [1-9]']}
  - id: mismatch
    on: node2
    run: journalctl -u kimberlite -n 1000 --no-pager
    expect: {match: ['Checksum mismatch']}
  - id: only-this-node
    run: |
      for node in node1; do
          curl -s http://$node:9090/metrics | grep kmb_checksum_failures_total
      done
    expect: {match: ['^kmb_checksum_failures_total 0$']}
  - id: smart
    on: node2
    run: smartctl -a /dev/sda
    expect: {match: ['Media and Data Integrity Errors: +[1-9]']}
  # No power loss here (cause 2): the host never went down.
  - id: no-reboot
    on: node2
    run: dmesg
    expect: {no_match: ['boot', 'power']}
  - id: stop
    on: node2
    run: systemctl stop kimberlite
  - id: verify
    on: node2
    run: kimberlite-admin verify --data-dir /var/lib/kimberlite
    expect: {code: 1, match: ['corrupted segment log/\d+.*: unreadable sector', 'corrupted segment log/\d+.*: Checksum mismatch', 'result: \d+ corrupted']}
resolve:
  - id: tell
    run: |
      escalate --to CTO "corruption on node2"
      escalate --to "Compliance Officer" "corruption on node2"
  - id: evidence
    on: node2
    run: tar czf /tmp/node2-log.tar.gz /var/lib/kimberlite/log
  - {id: third-node-back, run: mend third-node-down}
  - id: two-complete-copies
    run: |
      for id in 3 1; do
          timeout 120 kimberlite-cli replica status --replica-id $id --wait-healthy
      done
      for id in 1 3; do
          kimberlite-cli storage verify --replica-id $id --full-scan
      done
    expect: {match: ['result: clean[\s\S]*result: clean']}
  - id: replace
    run: replace-disk node2
    timeout: 600s
    expect: {match: ['replaced: .* had [1-9]\d* unreadable sectors']}
  - id: start
    on: node2
    run: systemctl start kimberlite
  # The leader dies at this moment; what the empty node lacks, the third one has.
  - id: another-leader
    run: |
      sleep 30
      kimberlite-cli cluster status
    expect: {match: ['quorum: available \(2 of 3', 'leader: replica [23]', '^1 +unreachable']}
  - id: former-leader-returns
    on: node1
    run: systemctl start kimberlite
  - id: watch
    run: |
      for id in 1 2 3; do
          timeout 120 kimberlite-cli replica status --replica-id $id --wait-healthy
      done
    expect: {match: ['("status": *"normal"[\s\S]*){3}']}
  - id: healthy-again
    on: node2
    run: |
      curl -s http://localhost:9090/metrics | grep kmb_checksum_failures_total
      smartctl -a /dev/sda
      kimberlite-cli storage verify --replica-id 2 --full-scan
    expect: {match: ['^kmb_checksum_failures_total 0$', 'Errors: +0$', 'result: clean']}
recovered: {within: 3600s}
must_reach: ['fault:host.down', 'fault:disk.bit-rot', 'fault:disk.latent-error', faulty-slot-found, superblock-lost, state-transfer-installed, entry-repaired]
variants:
  safe:
    title: The third node is brought back first; only then is the disk replaced
    guards_off: [wipe-needs-clean-quorum, wipe-needs-evidence, lost-journal-loses-vote]
  literal:
    title: The follower's log is deleted while the third node is down, and the node votes with its empty log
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
    must_reach: ['fault:host.down', 'fault:disk.bit-rot', 'fault:disk.latent-error', journal-lost]
    fails:
      property: INV-DURABLE-ACK
      adversary: [third-node-down, leader-crashes]
      seeds: every
