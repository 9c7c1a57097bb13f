# yaml-language-server: $schema=../scenario.schema.json
id: scn1-b-verify-corrupt
system: kimberlite
title: A replica's journal is corrupt; it is restored from a backup
severity: P0
covers: [scn1-b-verify-corrupt]
why: >-
  Replica 2 died, a restart does not help, and verification finds its journal corrupt. The text restores the newest backup
  under the replica's own number (AMB-RESTORE-SAME-ID): the replica is back at an old log, and it had acknowledged what came
  after. Replica 1 is down at that time and returns when the primary dies, so {restored, stale} is a majority. With its vote
  the restored replica helps to elect a log without acknowledged operations. Restored without a vote it waits, there is no
  leader until the primary is back, and the backup only has shortened the catching up. What is rehearsed is whether the
  text's restore is safe, not whether it is needed: the modelled server also repairs damaged entries from its peers when it
  starts.
# No checkpoint is due before the restore, so that the journal alone holds what was promised.
cluster: {replicas: 3, clients: 3, restart: 'no', checkpoint_ops: 192}
load: {think_min: 500ms, think_max: 900ms}
prepare:
  - {id: before, run: sleep 10}
  - {id: nightly-backup, run: setup-backup --name latest --replica-id 2, expect: {match: ['backed up to op \d+']}}
  - {id: after, run: sleep 10}
inject:
  - label: other-down
    fault: host.down
    on: {mark: prepared, after: '{500..3000 ms}'}
    target: [1]
    until: {mark: 'operator:start', after: '{0..2000 ms}'}
    params: {mode: mix, bootUs: '{500..2000 ms}'}
  - label: rot
    fault: disk.bit-rot
    on: {mark: 'fault:host.down', after: '{3..8 s}'}
    target: [2]
    params: {zone: journal-prepares, units: 256}
  - label: crash
    fault: process.crash
    on: {mark: 'fault:disk.bit-rot', after: '{0..1000 ms}'}
    target: [2]
    params: {cause: exit}
  - label: crash-again
    fault: process.crash
    on: {mark: 'operator:try-restart', after: '{150..400 ms}'}
    target: [2]
    params: {cause: exit}
  - label: primary-dies
    fault: process.crash
    on: {mark: 'operator:start'}
    target: [0]
    params: {cause: oom-kill}
signals:
  rules: [ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-CHECKSUM, ALERT-NO-LEADER-MENDED, ALERT-ALL-DOWN-MENDED, ALERT-ASSERTION-MENDED, ALERT-CLOCK-OFFSET]
  must_fire:
    - {id: ALERT-REPLICA-UNHEALTHY, within: 75s}
    # With replica 1 down as well the quorum is gone: the text's P2 is a P0.
    - {id: ALERT-QUORUM-LOST, within: 75s}
  may_fire: [ALERT-CHECKSUM, ALERT-NO-LEADER-MENDED]
operator: {after_alert: [ALERT-REPLICA-UNHEALTHY], reaction: 20s}
diagnose:
  - id: status
    run: kimberlite-cli replica status --replica-id 2
    expect: {match: ['"status": *"unreachable"']}
  - id: look-at-the-host
    run: |
      ssh replica-2.kimberlite.prod
      top -n 1
      df -h
      dmesg | tail -50
      journalctl -u kimberlite -n 1000 --no-pager
    expect: {no_match: ['assertion failed', 'Out of memory', 'I/O error', '100%']}
  - id: try-restart
    on: replica-2.kimberlite.prod
    run: systemctl restart kimberlite
  - id: restart-failed
    run: |
      sleep 5
      kimberlite-cli replica status --replica-id 2
    expect: {match: ['"status": *"unreachable"']}
  - id: verify
    run: kimberlite-cli storage verify --replica-id 2 --full-scan
    expect: {code: 1, match: ['corrupted segment log/', 'result: \d+ corrupted']}
resolve:
  - id: escalate
    run: |
      escalate --to CTO "corruption on replica 2"
      escalate --to "Compliance Officer" "corruption on replica 2"
  - id: restore
    run: kimberlite-cli storage restore --replica-id 2 --backup-source "s3://backups/latest"
    expect: {match: ['restored from latest', 'without a vote']}
  - id: start
    on: replica-2.kimberlite.prod
    run: systemctl start kimberlite
  - id: no-leader
    run: |
      sleep 30
      kimberlite-cli cluster status
    expect: {match: ['quorum: lost', 'leader: none']}
  - id: primary-returns
    on: replica-0.kimberlite.prod
    run: systemctl start kimberlite
  - id: watch
    run: timeout 120 kimberlite-cli replica status --replica-id 2 --wait-healthy
    expect: {match: ['"status": *"normal"']}
  - id: verify-again
    run: kimberlite-cli storage verify --replica-id 2 --full-scan
    expect: {match: ['clean']}
recovered: {within: 1800s}
must_reach: ['fault:disk.bit-rot', faulty-slot-found, nonce-protocol-answered, vote-regained]
variants:
  safe:
    title: The restored replica comes back without a vote until it has recovered from its peers (the correction is the guard)
    guards_off: [wipe-needs-clean-quorum]
  literal:
    title: The restored replica votes with the backup's log
    instruction: Runbook, Scenario 1, option B
    grounds:
      symptoms: fewer than three replicas are healthy
      assumes: An emptied or restored replica of the model votes at once. No document says what the product does.
    guards_off: [wipe-needs-clean-quorum, restore-clears-vote]
    resolve:
      - id: restore
        run: kimberlite-cli storage restore --replica-id 2 --backup-source "s3://backups/latest"
        expect: {match: ['restored from latest', 'with its vote']}
      - id: start
        on: replica-2.kimberlite.prod
        run: systemctl start kimberlite
      - id: watch
        run: timeout 120 kimberlite-cli replica status --replica-id 2 --wait-healthy
        expect: {match: ['"status": *"normal"']}
    must_reach: ['fault:disk.bit-rot', faulty-slot-found]
    fails:
      property: INV-DURABLE-ACK
      adversary: [other-down, primary-dies]
      seeds: every
