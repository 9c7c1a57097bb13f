# yaml-language-server: $schema=../scenario.schema.json
id: lag-data-volume-spike
system: offload
title: A spike makes the window too large, and Spark is given memory for it
severity: P2
covers: [lag-data-volume-spike]
why: >-
  While the spike subsides and the lag is below 45 minutes the runbook waits. But a window has no bound: once it holds
  more than 4.8 million rows the job dies, and each later window is larger (amb-oom-spiral).
cluster: {replicas: 7, clients: 1}
settings: {scheduler: systemd, rowsPerHour: 4000000}
inject:
  - label: spike
    fault: market.volume
    on: {mark: cycle-completed, after: "{6..9 m}"}
    target: [7]
    for: 20m
    params: {percent: "{700..800}"}
signals:
  rules: [ALERT-FAILURES, ALERT-LAG-CRITICAL, ALERT-TOO-SLOW, ALERT-STALE, ALERT-DOWN, ALERT-LAG-ELEVATED, ALERT-SLOW,
    ALERT-SUCCESS-RATE, ALERT-THROUGHPUT]
  must_fire:
    - {id: ALERT-LAG-ELEVATED, within: 42m}
  may_fire: [ALERT-LAG-CRITICAL, ALERT-FAILURES, ALERT-SUCCESS-RATE, ALERT-STALE]
operator: {after_alert: [ALERT-LAG-ELEVATED], reaction: 2m}
diagnose:
  - id: volume
    run: |
      docker exec k2-clickhouse clickhouse-client -q \
        "SELECT toStartOfHour(exchange_timestamp) AS hour, COUNT(*) FROM bronze_trades_binance
         WHERE exchange_timestamp > now() - INTERVAL 6 HOUR GROUP BY hour ORDER BY hour DESC"
    expect: {match: ['\t\d{8}$']}
  - id: lag
    run: curl -s http://localhost:8000/metrics | grep offload_lag_minutes
    expect: {match: ['binance"\} 3\d']}
  - id: log
    run: tail -5 /tmp/iceberg-offload-scheduler.log
    expect: {match: ['OutOfMemoryError']}
resolve:
  - id: more-memory
    run: docker update --memory 16g --memory-swap 16g k2-spark-iceberg
recovered: {within: 60m}
must_reach: [spark-out-of-memory]
variants:
  safe:
    guards_off: [cold-cursor, table-lock, one-scheduler, checked-update, bounded-window]
    in:
      as_written: {fails: [INV-ALERT-FIRES], because: amb-lag-warning-band}
      as_written_exporter_on: {fails: [INV-ALERT-FIRES], because: amb-lag-warning-band}
  literal:
    title: The operator waits for the scheduler to catch up
    instruction: High Lag, scenario 3, step 4
    grounds:
      symptoms: the offload lags by 20 minutes or more
      assumes: A job dies above 4.8 million rows. That limit is ours.
    guards_off: [cold-cursor, table-lock, one-scheduler, checked-update, bounded-window]
    resolve:
      - id: wait
        run: |
          sleep 600
          curl -s http://localhost:8000/metrics | grep offload_lag_minutes
        timeout: 11m
    fails: {property: INV-RECOVERS, adversary: [spike], seeds: every}
    in:
      as_written: {fails: [INV-ALERT-FIRES], because: amb-lag-warning-band}
      as_written_exporter_on: {fails: [INV-ALERT-FIRES], because: amb-lag-warning-band}
