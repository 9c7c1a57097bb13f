# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-alert-high-write-latency
system: raftkv
title: The mended HighWriteLatency pages for a slow disk, and clears after its repair
severity: P3
covers: [raftkv-alert-high-write-latency]
why: An alert must end with its cause. That takes a quantile over a window.
cluster: {replicas: 1, clients: 1}
disk: {fsync_min: 1ms, fsync_mean: 1100us}
load: {think_min: 4s, think_max: 6s, body_min: 16B, body_max: 32B, reads: 0%, retry: 2s}
inject:
  - {label: slow-disk, fault: disk.slow, on: {mark: ack, nth: 10}, target: [0], params: {factorPermille: 120000}}
signals: {rules: [HighWriteLatencyMended], must_fire: [{id: HighWriteLatencyMended, within: 380s}]}
operator: {after_alert: [HighWriteLatencyMended], reaction: 10s}
diagnose:
  - id: iostat
    on: node1
    run: iostat -x 1 10 | awk '/^nvme/ && $21 > 20 {print "slow flushes:", $21, "ms"}'
    expect: {match: [slow flushes]}
resolve:
  - id: repair
    run: |
      escalate --to "data centre"
      mend slow-disk
recovered: {within: 4m}
must_reach: ['fault:disk.slow', store-opened]
properties: [INV-WRITE-LATENCY]
variants:
  safe:
    in:
      as_built: {fails: [INV-ALERT-FIRES], because: AMB-38}
      as_built_seekfix: {fails: [INV-ALERT-FIRES], because: AMB-38}
  literal:
    title: As written, the quantile of the process's whole life stays high (AMB-38)
    instruction: Alert Rules, HighWriteLatency
    grounds:
      symptoms: p99 of the write latency is above 100 ms
      checks: [{alert: HighWriteLatency}, {step: iostat}]
      rule: HighWriteLatency
      printed: |
        histogram_quantile(0.99,
          kvstore_storage_operation_duration_seconds_bucket{operation="put"}
        ) > 0.1
      cites:
        - >-
          Prometheus, Functions, histogram_quantile
          (https://prometheus.io/docs/prometheus/latest/querying/functions/#histogram_quantile). Buckets are counters, and
          rate() gives the quantile its time window.
      happens: >-
        The expression has no rate(), so it gives the quantile of all writes since the process started. The alert keeps firing
        after the slow disk is repaired and writes are fast again.
      correction: |
        histogram_quantile(0.99,
          sum by (instance, le) (rate(kvstore_storage_operation_duration_seconds_bucket{operation="put"}[5m]))) > 0.1
    signals: {rules: [HighWriteLatency], must_fire: [{id: HighWriteLatency, within: 380s}]}
    operator: {after_alert: [HighWriteLatency], reaction: 10s}
    resolve:
      - id: repair
        run: |
          escalate --to "data centre"
          mend slow-disk
      - id: fast-again
        run: sleep 2; kv-load -n 20 -c 1 node1 | jq -e '.p99_ms | ., . < 100'
    fails: {property: INV-ALERT-CLEARS, adversary: [slow-disk], seeds: every}
    in:
      as_built: {fails: [INV-ALERT-FIRES], because: AMB-38}
      as_built_seekfix: {fails: [INV-ALERT-FIRES], because: AMB-38}
