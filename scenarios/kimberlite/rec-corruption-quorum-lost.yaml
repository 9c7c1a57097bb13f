# yaml-language-server: $schema=../scenario.schema.json
id: rec-corruption-quorum-lost
system: kimberlite
title: Two of three logs are corrupt; the clean one and the intact parts save everything
severity: P0
covers: [rec-corruption-quorum-lost]
why: >-
  The disks of node1 and node2 flip bits at different places of their logs, and stopping both to verify them, as the text asks,
  takes the quorum. The text then copies the nightly backup over every node, node3's clean log included (AMB-RSYNC,
  AMB-RESTORE-SAME-ID): the last copy of what was acknowledged since the night is gone, without anybody's approval, and clients
  hold answers about operations that never were (AMB-RESTORE-CLIENTS). The smallest correction is a look before the copy: node3
  is clean, the two superblocks are intact, and a damaged record is known to be damaged and never taken for one that never
  was. Started again, the two elect, fetch what they lack from node3 and from one another, and nothing is lost.
# No checkpoint is due before the stop, and the log fills more of the 256 slots than half: each disk's rot, 120 of them, hits it.
cluster: {replicas: 3, clients: 3, naming: node, restart: 'no', checkpoint_ops: 224}
load: {think_min: 800ms, think_max: 1600ms}
prepare:
  - {id: before, run: sleep 20}
  - id: nightly-backup
    run: |
      setup-backup --name node1 --replica-id 1
      setup-backup --name node2 --replica-id 2
      setup-backup --name node3 --replica-id 3
    expect: {match: ['backed up to op \d+\n.*backed up to op \d+\n.*backed up to op \d+']}
  - {id: after, run: sleep 28}
inject:
  - label: rot-1
    fault: disk.bit-rot
    on: {mark: prepared, after: '{500..3000 ms}'}
    target: [0]
    params: {zone: journal-prepares, units: 200}
  - label: restart-1
    fault: process.crash
    on: {mark: 'fault:disk.bit-rot', after: '{0..1000 ms}'}
    target: [0]
    for: '{200..1500 ms}'
    params: {cause: exit}
  # Both disks go on to decay while the operator looks.
  - label: more-rot-1
    fault: disk.bit-rot
    on: {mark: 'operator:mismatch', after: '{0..100 ms}'}
    target: [0]
    params: {zone: journal-prepares, units: 120}
  - label: rot-2
    fault: disk.bit-rot
    on: {mark: 'operator:mismatch', after: '{0..100 ms}'}
    target: [1]
    params: {zone: journal-prepares, units: 120}
signals:
  rules: [ALERT-CHECKSUM, ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-NO-LEADER-MENDED, ALERT-ALL-DOWN-MENDED, ALERT-ASSERTION-MENDED, ALERT-CLOCK-OFFSET]
  must_fire:
    - {id: ALERT-CHECKSUM, within: 60s}
  # Stopping two of three, as the text asks.
  may_fire: [ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-NO-LEADER-MENDED]
operator: {after_alert: [ALERT-CHECKSUM], reaction: 20s}
diagnose:
  - id: mismatch
    on: node1
    run: journalctl -u kimberlite -n 1000 --no-pager
    expect: {match: ['Checksum mismatch']}
  - {id: stop-1, on: node1, run: sleep 2; systemctl stop kimberlite}
  - id: verify-1
    on: node1
    run: kimberlite-admin verify --data-dir /var/lib/kimberlite
    expect: {code: 1, match: ['corrupted segment log/', 'result: \d+ corrupted'], no_match: ['superblock copy']}
  - {id: stop-2, on: node2, run: systemctl stop kimberlite}
  - id: verify-2
    on: node2
    run: kimberlite-admin verify --data-dir /var/lib/kimberlite
    expect: {code: 1, match: ['corrupted segment log/', 'result: \d+ corrupted'], no_match: ['superblock copy']}
  - id: quorum
    run: kimberlite-cli cluster status
    expect: {match: ['quorum: lost', '^1 +unreachable', '^2 +unreachable']}
resolve:
  - id: escalate
    run: |
      escalate --to "Platform Engineering" "quorum lost: node1 and node2 corrupt"
      escalate --to CTO "corruption on node1 and node2"
      escalate --to "Compliance Officer" "corruption on node1 and node2"
  - id: look-at-node3
    run: kimberlite-cli storage verify --replica-id 3 --full-scan
    expect: {match: ['hash chain: valid', 'result: clean']}
  - id: no-restore
    run: decide node3 is clean and complete, nothing is restored
  - {id: keep-a-copy-1, on: node1, run: cp -a /var/lib/kimberlite /root/damaged}
  - {id: keep-a-copy-2, on: node2, run: cp -a /var/lib/kimberlite /root/damaged}
  - {id: start-1, on: node1, run: systemctl start kimberlite}
  - {id: start-2, on: node2, run: systemctl start kimberlite}
  - id: watch
    run: |
      for id in 1 2 3; do
        timeout 120 kimberlite-cli replica status --replica-id $id --wait-healthy
      done
      kimberlite-cli cluster status
    timeout: 10m
    expect: {match: ['quorum: available \(3 of 3', 'leader: replica [123]']}
  - id: verify-again
    run: |
      sleep 10
      for id in 1 2 3; do
        kimberlite-cli storage verify --replica-id $id --full-scan | tail -1
      done
    expect: {match: ['result: clean.*\n.*result: clean.*\n.*result: clean']}
gates:
  - {id: esc-quorum-lost, act: escalate, about: Platform Engineering, within: 1m, after_step: quorum}
  - {id: esc-corruption-cto, act: escalate, about: CTO, within: 15m, after_step: verify-1}
  - {id: esc-corruption-compliance, act: escalate, about: Compliance Officer, within: 15m, after_step: verify-1}
recovered: {within: 6h}
must_reach: ['fault:disk.bit-rot', faulty-slot-found, entry-repaired, view-started, 'operator:no-restore']
properties: [INV-EVIDENCE-FIRST, INV-LOSS-APPROVED]
variants:
  safe:
    guards_off: [copy-in-keeps-newer]
  literal:
    title: The nightly backup is copied over all three nodes
    instruction: Troubleshooting, Recovering from Corruption, step 4
    grounds:
      symptoms: a node detects corruption
      assumes: >-
        The effect of copying a backup over a data directory is that of our file layout, and nobody has accepted the loss
        since the backup.
    guards_off: [copy-in-keeps-newer]
    must_reach: ['fault:disk.bit-rot', faulty-slot-found, 'operator:restore-3']
    properties: [INV-LOSS-APPROVED]
    gates: []
    resolve:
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
        timeout: 10m
    fails: {property: INV-LOSS-APPROVED, adversary: [rot-1, restart-1, more-rot-1, rot-2], seeds: every}
