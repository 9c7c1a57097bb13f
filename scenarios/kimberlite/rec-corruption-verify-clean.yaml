# yaml-language-server: $schema=../scenario.schema.json
id: rec-corruption-verify-clean
system: kimberlite
title: A checksum failure stops a node for verification, and nothing on its disk is corrupt
severity: P0
covers: [rec-corruption-verify-clean]
why: >-
  A read of node2's disk delivers the sector next to the wanted one, once. Its checksum catches that, the alert pages,
  and the operator does what the text says: stop the node, verify. Every byte on the disk is right. The text has
  branches for a follower, a leader and a lost quorum, none for a clean result (AMB-VERIFY-CLEAN). The smallest
  correction: clean means start it again and watch the counter.
# No checkpoint is due before the restart, so the server reads records from its journal again.
cluster: {replicas: 3, clients: 3, naming: node, restart: 'no', checkpoint_ops: 192}
load: {think_min: 800ms, think_max: 1600ms}
prepare:
  - {id: warm-up, run: sleep 20}
inject:
  - label: misread
    fault: disk.misdirected-read
    on: {mark: prepared, after: '{500..5000 ms}'}
    target: [1]
    params: {zone: journal-prepares, offsetSectors: 1}
  - label: restarted
    fault: process.crash
    on: {mark: prepared, after: '{6..10 s}'}
    target: [1]
    for: '{200..1500 ms}'
    params: {cause: exit}
signals:
  rules: [ALERT-CHECKSUM, ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-NO-LEADER-MENDED, ALERT-ASSERTION-MENDED, ALERT-CLOCK-OFFSET]
  must_fire:
    - {id: ALERT-CHECKSUM, within: 60s}
  # Stopping the node, as the text asks.
  may_fire: [ALERT-REPLICA-UNHEALTHY]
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
    run: |
      kimberlite-admin verify --data-dir /var/lib/kimberlite | tee /root/verification
      smartctl -a /dev/nvme0n1
    expect: {match: ['hash chain: valid', 'result: clean', 'Integrity Errors: +0$'], no_match: ['corrupted']}
resolve:
  - id: nothing-to-delete
    run: decide clean, nothing is deleted and nothing restored
  - id: start
    on: node2
    run: |
      grep -q 'result: clean' /root/verification && systemctl start kimberlite
  - id: watch
    run: timeout 120 kimberlite-cli replica status --replica-id 2 --wait-healthy
    expect: {match: ['"status": *"normal"']}
  - id: counter-stays
    run: |
      sleep 60
      curl -s http://node2:9090/metrics | grep kmb_checksum_failures_total
    expect: {match: ['kmb_checksum_failures_total\S* 0$']}
recovered: {within: 600s}
must_reach: ['fault:disk.misdirected-read', 'fault:process.crash', faulty-slot-found, recovery-complete]
variants:
  safe: {follows: correction}
