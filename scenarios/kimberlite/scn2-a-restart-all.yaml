# yaml-language-server: $schema=../scenario.schema.json
id: scn2-a-restart-all
system: kimberlite
title: The data centre loses power under load; every replica comes back from its disk
severity: P0
covers: [scn2-a-restart-all]
why: >-
  The text lists a power outage among the causes and gives no step for it. Power fails for all replicas at one instant,
  with writes in flight: un-synced sectors survive, vanish or tear. Network operations bring the power back and the units
  are enabled, so every replica starts from its own superblock and journal and takes part in a view change; nobody
  waits for an answer of somebody who waits likewise (AMB-TOTAL-RESTART), and what was torn was never acknowledged. A
  product that starts blank (AMB-AMNESIA) comes back quickly, healthy on every dashboard, and without its data.
# The first checkpoint is due after the outage. Slow disks have writes in flight all the time, and a record is several
# units of 512 bytes, so that it can tear.
cluster: {replicas: 3, clients: 16, restart: 'no', checkpoint_ops: 192}
disk: {fsync_min: 20ms, fsync_mean: 80ms}
load: {think_min: 400ms, think_max: 800ms, reads: 10%, body_min: 1KiB, body_max: 3KiB}
prepare:
  - {id: warm-up, run: sleep 5}
inject:
  - label: outage
    fault: host.down
    on: {mark: prepared, after: '{200..3000 ms}'}
    target: all-replicas
    params: {mode: mix, bootUs: '{5000..20000 ms}'}
  # The first replica's power supply did not survive the outage: the other two are the quorum until it is replaced.
  - label: dead-supply
    fault: host.down
    on: {mark: 'operator:power-returns'}
    target: [0]
    until: {mark: view-started, after: '{5..20 s}'}
    params: {mode: mix, bootUs: '{5000..20000 ms}'}
  # Power fails once more while the first view after it begins; this time what was being written becomes unreadable.
  - label: flicker
    fault: host.power-loss
    on: {mark: view-started, host: 1, after: '{0..1500 ms}'}
    target: all-replicas
    params: {mode: unreadable, outageUs: '{1000..5000 ms}', bootUs: '{5000..20000 ms}'}
signals:
  rules: [ALERT-ALL-DOWN-MENDED, ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-ASSERTION-MENDED, ALERT-CHECKSUM, ALERT-CLOCK-OFFSET]
  must_fire:
    - {id: ALERT-ALL-DOWN-MENDED, within: 75s}
  # Until the supply is replaced and everybody has booted.
  may_fire: [ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST]
operator: {after_alert: [ALERT-ALL-DOWN-MENDED, ALERT-QUORUM-LOST], reaction: 20s}
diagnose:
  - id: down-or-partitioned
    run: |
      for id in 0 1 2; do
        ping -c 3 replica-$id.kimberlite.prod
      done
    expect: {code: 1, match: ['100% packet loss'], no_match: [' 0% packet loss']}
  - id: network-operations
    run: escalate --to "network operations" "partition or outage?"
resolve:
  - id: power-returns
    run: mend outage
  - id: watch
    run: |
      for id in 0 1 2; do
        timeout 120 kimberlite-cli replica status --replica-id $id --wait-healthy
      done
    expect: {match: ['("status": *"normal"[^]*){3}']}
  # What was torn is repaired by now, or was cut off because nobody had been promised it.
  - id: chain
    run: |
      for id in 0 1 2; do
        kimberlite-cli storage verify --replica-id $id --full-scan
      done
      kimberlite-cli cluster status
    expect: {match: ['(hash chain: valid[^]*result: clean[^]*){3}', 'quorum: available \(3 of 3', 'leader: replica [012]'], no_match: [corrupted, unreadable]}
    not_load_bearing: looks only
recovered: {within: 300s}
must_reach: ['fault:host.down', 'fault:host.power-loss', view-change-log-chosen]
variants:
  safe:
    title: All replicas restart from their superblocks and journals alone
  literal:
    title: The same outage on a product that does not read its durable state
    instruction: Runbook, Scenario 2, get replicas online after a power outage
    grounds:
      symptoms: fewer than two replicas are healthy, and all writes fail
      assumes: A restarted replica starts with an empty log. We read that in the source and did not run it.
    guards_off: [durable-restart]
    must_reach: ['fault:host.down', blank-restart]
    fails: {property: INV-DURABLE-ACK, adversary: [outage, dead-supply], seeds: every}
