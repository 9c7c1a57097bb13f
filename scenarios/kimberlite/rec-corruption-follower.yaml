# yaml-language-server: $schema=../scenario.schema.json
id: rec-corruption-follower
system: kimberlite
title: A follower's log is corrupt; it is copied away, deleted, and fetched from the leader
severity: P0
covers: [rec-corruption-follower]
why: >-
  The case that the procedure is made for: node2's disk flips bits in its log while node1 and node3 are up, clean and
  complete. Deleting the log and letting it come from the leader works, because a replica that has lost its journal has no
  vote before it has recovered (AMB-WIPE-FOLLOWER, AMB-WIPE-METADATA), and the check of the others comes first. What the
  text destroys is the evidence: its third step deletes the damaged bytes, and with them whatever could have told a dying
  disk from a bug (AMB-WIPE-EVIDENCE). The smallest correction is one copy before the deletion. What is rehearsed is whether
  the text's deletion is safe, not whether it is needed: the modelled server also repairs damaged entries from its peers
  when it starts.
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
  # The node repaired from its peers what it still needed; the disk goes on to decay.
  - label: more-rot
    fault: disk.bit-rot
    on: {mark: 'alert:ALERT-CHECKSUM', after: '{1..15 s}'}
    target: [1]
    params: {zone: journal-prepares, units: 256}
signals:
  rules: [ALERT-CHECKSUM, ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-NO-LEADER-MENDED, ALERT-ALL-DOWN-MENDED, ALERT-ASSERTION-MENDED, ALERT-CLOCK-OFFSET]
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
  - id: who-leads
    run: kimberlite-cli cluster status
    expect: {match: ['quorum: available', 'leader: replica [13]']}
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
  - id: others-are-clean
    run: |
      kimberlite-cli storage verify --replica-id 1 --full-scan | tail -1
      kimberlite-cli storage verify --replica-id 3 --full-scan | tail -1
      kimberlite-cli cluster status
    expect: {match: ['result: clean.*\n.*result: clean', 'quorum: available \(2 of 3', '^1 +normal', '^3 +normal']}
  - id: keep-a-copy
    on: node2
    run: cp -a /var/lib/kimberlite/log /root/damaged-log
  - id: delete
    on: node2
    run: rm -rf /var/lib/kimberlite/log/*
  - id: start
    on: node2
    run: systemctl start kimberlite
  - id: watch
    run: timeout 120 kimberlite-cli replica status --replica-id 2 --wait-healthy
    expect: {match: ['"status": *"normal"']}
  - id: verify-again
    run: |
      kimberlite-cli storage verify --replica-id 2 --full-scan
      curl -s http://node2:9090/metrics | grep kmb_checksum_failures_total
    expect: {match: ['result: clean', 'kmb_checksum_failures_total\S* 0$']}
gates:
  - {id: esc-corruption-cto, act: escalate, about: CTO, within: 15m, after_step: verify}
  - {id: esc-corruption-compliance, act: escalate, about: Compliance Officer, within: 15m, after_step: verify}
recovered: {within: 1800s}
must_reach: ['fault:disk.bit-rot', faulty-slot-found, journal-lost, nonce-protocol-answered, vote-regained]
properties: [INV-EVIDENCE-FIRST]
variants:
  safe:
    follows: correction
    guards_off: [wipe-needs-clean-quorum, wipe-needs-evidence]
