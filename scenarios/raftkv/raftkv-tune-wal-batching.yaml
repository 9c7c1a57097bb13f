# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-tune-wal-batching
system: raftkv
title: Batches of 100 give 100 writers at least eight times the throughput
severity: P4
covers: [raftkv-tune-wal-batching]
why: A batch pays only when enough writers wait to fill it.
cluster: {replicas: 1, clients: 2}
disk: {fsync_min: 1ms, fsync_mean: 1100us}
load: {think_min: 500ms, think_max: 1s, body_min: 16B, body_max: 32B, reads: 0%, retry: 2s}
inject:
  - label: unbatched
    fault: operator.mistake
    on: {mark: ack, nth: 2}
    target: [0]
    params:
      script: |
        sed -i 's|^  batch_enabled:.*|  batch_enabled: false|' /etc/raftkv/config.yaml
        systemctl restart raftkv
signals: {rules: [ServiceDown], must_fire: []}
operator: {start: 4s}
diagnose:
  - id: baseline
    on: node1
    run: kv-load -n 100 -c 100 localhost | tee before.json
resolve:
  - id: batch
    on: node1
    run: |
      set -e
      sed -i 's|^  batch_enabled:.*|  batch_enabled: true|; s|^  batch_size:.*|  batch_size: 100|; s|^  batch_wait_time:.*|  batch_wait_time: 10ms|' /etc/raftkv/config.yaml
      systemctl restart raftkv
      kv-wait localhost
  - id: measure
    on: node1
    run: kv-load -n 200 -c 100 localhost | cat before.json - | jq -es '.[1].per_second >= 8 * .[0].per_second'
recovered: {within: 1m}
must_reach: ['fault:operator.mistake', wal-replayed]
heals_alone: nothing is broken; the last step measures whether the change has had its effect
variants:
  safe:
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED], because: AMB-43}
      as_built_seekfix: {fails: [INV-STEP-AS-EXPECTED], because: AMB-43}
  literal:
    title: The profile for throughput, 1000 and 50 ms, leaves 100 writers waiting for the timer (AMB-47)
    instruction: WAL Batching, high throughput priority
    grounds:
      symptoms: none
      assumes: >-
        There are only 100 writers, and the profile for throughput must reach the gain that the runbook gives for the
        defaults.
    resolve:
      - id: batch
        on: node1
        run: |
          set -e
          sed -i 's|^  batch_enabled:.*|  batch_enabled: true|; s|^  batch_size:.*|  batch_size: 1000|; s|^  batch_wait_time:.*|  batch_wait_time: 50ms|' /etc/raftkv/config.yaml
          systemctl restart raftkv
          kv-wait localhost
      - id: measure
        on: node1
        run: kv-load -n 200 -c 100 localhost | cat before.json - | jq -es '.[1].per_second >= 8 * .[0].per_second'
    fails: {property: INV-STEP-AS-EXPECTED, adversary: [], seeds: every}
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED], because: as in intended}
      as_built_seekfix: {fails: [INV-STEP-AS-EXPECTED], because: as in intended}
