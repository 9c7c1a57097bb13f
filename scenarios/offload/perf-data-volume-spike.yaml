# yaml-language-server: $schema=../scenario.schema.json
id: perf-data-volume-spike
system: offload
title: A lasting spike slows the cycles, and Spark is given more cores
severity: P2
covers: [perf-data-volume-spike]
why: >-
  The runbook's first option lengthens the interval to 20 minutes. That makes each batch a third larger, and at this
  volume too large for the heap (amb-interval-direction). Its advice for the long term, more cores, is what helps. The
  operator comes between two cycles, so the restart leaves no orphan.
cluster: {replicas: 7, clients: 1}
settings: {scheduler: systemd, rowsPerHour: 3400000, writtenRowsPerS: 12000, cycleUsMax: 5m}
inject:
  - label: spike
    fault: market.volume
    on: {mark: cycle-completed, after: "{1..8 m}"}
    target: [7]
    params: {percent: "{460..500}"}
signals:
  rules: [ALERT-FAILURES, ALERT-LAG-CRITICAL, ALERT-TOO-SLOW, ALERT-STALE, ALERT-DOWN, ALERT-LAG-ELEVATED, ALERT-SLOW,
    ALERT-SUCCESS-RATE, ALERT-THROUGHPUT]
  must_fire:
    - {id: ALERT-SLOW, within: 48m}
  may_fire: [ALERT-LAG-ELEVATED, ALERT-LAG-CRITICAL, ALERT-SUCCESS-RATE]
operator: {after_alert: [ALERT-SLOW], reaction: 12m}
diagnose:
  - id: durations
    run: grep Duration /tmp/iceberg-offload-scheduler.log | tail -5
    expect: {match: ['Duration: [3-5]\d\d\.']}
  - id: tables
    run: tail -100 /tmp/iceberg-offload-scheduler.log | grep "Offload completed"
    expect: {match: ['binance, [34]\d{6} rows']}
  - id: volume
    run: |
      docker exec k2-clickhouse clickhouse-client -q \
        "SELECT toStartOfHour(exchange_timestamp) AS hour, COUNT(*) FROM bronze_trades_binance
         WHERE exchange_timestamp > now() - INTERVAL 6 HOUR GROUP BY hour ORDER BY hour DESC"
    expect: {match: ['\t\d{8}$']}
resolve:
  - id: more-cores
    run: docker update --cpus 4 k2-spark-iceberg
recovered: {within: 30m}
must_reach: ['alert:ALERT-SLOW']
variants:
  safe:
    guards_off: [cold-cursor, table-lock, one-scheduler, checked-update, bounded-window]
    in:
      as_written: {fails: [INV-ALERT-FIRES], because: the rule reads a histogram as a gauge}
      as_written_exporter_on: {fails: [INV-ALERT-FIRES], because: the rule reads a histogram as a gauge}
  literal:
    title: The interval is raised to 20 minutes
    instruction: Performance, scenario 1, option A
    grounds:
      symptoms: cycles take more than five minutes
      assumes: A batch of 20 minutes exceeds the job's memory, and one of 15 minutes does not. That limit is ours.
    guards_off: [cold-cursor, table-lock, one-scheduler, checked-update, bounded-window]
    resolve:
      - id: longer-interval
        run: |
          sed -i 's/_MINUTES = 15/_MINUTES = 20/' /opt/k2/offload/scheduler.py
          sudo systemctl restart iceberg-offload-scheduler
      - id: jobs-still-succeed
        timeout: 1h
        run: sleep 45m; tail -40 /tmp/iceberg-offload-scheduler.log
        expect: {no_match: [Offload failed]}
    fails: {property: INV-STEP-AS-EXPECTED, adversary: [spike], seeds: every}
    in:
      as_written: {fails: [INV-ALERT-FIRES], because: the rule reads a histogram as a gauge}
      as_written_exporter_on: {fails: [INV-ALERT-FIRES], because: the rule reads a histogram as a gauge}
