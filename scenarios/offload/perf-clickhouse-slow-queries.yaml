# yaml-language-server: $schema=../scenario.schema.json
id: perf-clickhouse-slow-queries
system: offload
title: Fragmented tables make reads slow, and are optimised
severity: P2
covers: [perf-clickhouse-slow-queries]
why: >-
  Two runs of OPTIMIZE take most of the 30 minutes that the incident may last, and reads beside them time out
  (amb-optimize-during-incident). The correction starts no read during the merges, and a cycle as soon as they are over.
  Even so it has less than a minute to spare.
cluster: {replicas: 7, clients: 1}
settings: {scheduler: systemd, cycleUsMax: 1m}
inject:
  - label: fragments
    fault: clickhouse.fragments
    on: {mark: cycle-completed, after: "{1..8 m}"}
    target: [0]
    params: {parts: "{290..305}"}
signals:
  rules: [ALERT-FAILURES, ALERT-LAG-CRITICAL, ALERT-TOO-SLOW, ALERT-STALE, ALERT-DOWN, ALERT-LAG-ELEVATED, ALERT-SLOW,
    ALERT-SUCCESS-RATE, ALERT-THROUGHPUT]
  must_fire:
    - {id: ALERT-SLOW, within: 33m}
  may_fire: [ALERT-DOWN, ALERT-TOO-SLOW, ALERT-LAG-ELEVATED, ALERT-LAG-CRITICAL, ALERT-SUCCESS-RATE]
operator: {after_alert: [ALERT-SLOW], reaction: 4m}
diagnose:
  - id: slow-queries
    run: |
      docker exec k2-clickhouse clickhouse-client -q \
        "SELECT query_duration_ms / 1000, read_rows FROM system.query_log
         WHERE type = 'QueryFinish' AND query_duration_ms > 5000 ORDER BY query_duration_ms DESC LIMIT 10"
    expect: {match: ['^1[78]\d']}
  - id: parts
    run: |
      docker exec k2-clickhouse clickhouse-client -q \
        "SELECT table, COUNT(*), formatReadableSize(SUM(bytes)) FROM system.parts WHERE active = 1 GROUP BY table"
    expect: {match: ['binance\t[23]\d\d']}
resolve:
  - id: hold
    run: offload-hold
    timeout: 15m
  - id: optimize
    run: |
      docker exec k2-clickhouse clickhouse-client -q "OPTIMIZE TABLE k2.bronze_trades_binance FINAL"
      docker exec k2-clickhouse clickhouse-client -q "OPTIMIZE TABLE k2.bronze_trades_kraken FINAL"
    timeout: 30m
  - id: release
    run: offload-release
    timeout: 20m
recovered: {within: 30m}
must_reach: [clickhouse-optimized]
variants:
  safe:
    guards_off: [cold-cursor, table-lock, one-scheduler, checked-update, bounded-window]
    in:
      as_written: {fails: [INV-ALERT-FIRES], because: the rule reads a histogram as a gauge}
      as_written_exporter_on: {fails: [INV-ALERT-FIRES], because: the rule reads a histogram as a gauge}
  literal:
    title: The tables are optimised while the cycles go on
    instruction: Performance, scenario 4, step 3
    grounds:
      symptoms: cycles take more than five minutes
      assumes: The two merges take most of half an hour. That duration is ours.
    guards_off: [cold-cursor, table-lock, one-scheduler, checked-update, bounded-window]
    resolve:
      - id: optimize
        run: |
          docker exec k2-clickhouse clickhouse-client -q "OPTIMIZE TABLE k2.bronze_trades_binance FINAL"
          docker exec k2-clickhouse clickhouse-client -q "OPTIMIZE TABLE k2.bronze_trades_kraken FINAL"
        timeout: 30m
    fails: {property: INV-RECOVERS, adversary: [fragments], seeds: every}
    in:
      as_written: {fails: [INV-ALERT-FIRES], because: the rule reads a histogram as a gauge}
      as_written_exporter_on: {fails: [INV-ALERT-FIRES], because: the rule reads a histogram as a gauge}
