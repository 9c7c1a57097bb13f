# yaml-language-server: $schema=../scenario.schema.json
id: lag-manual-catch-up
system: offload
title: After an outage of ClickHouse the backlog is offloaded by hand
severity: P1
covers: [lag-manual-catch-up]
why: >-
  The runbook says that a manual run cannot conflict with the scheduler. Both read the same watermark and nothing locks
  it (amb-manual-run-concurrent). The backlog does not fit into 4 GiB, so both variants lend Spark memory for the run;
  the correction holds the scheduler meanwhile. The operator's reaction is aimed so that the run spans the start of a
  cycle.
cluster: {replicas: 7, clients: 1}
settings: {scheduler: systemd, schema: history, rowsPerHour: 8000000, writtenRowsPerS: 25000}
inject:
  - label: outage
    fault: process.crash
    on: {mark: cycle-completed, after: "{1..8 m}"}
    target: [0]
    for: 32m
signals:
  rules: [ALERT-FAILURES, ALERT-LAG-CRITICAL, ALERT-TOO-SLOW, ALERT-STALE, ALERT-DOWN, ALERT-LAG-ELEVATED, ALERT-SLOW,
    ALERT-SUCCESS-RATE, ALERT-THROUGHPUT]
  must_fire:
    - {id: ALERT-LAG-CRITICAL, within: 36m}
  may_fire: [ALERT-LAG-ELEVATED, ALERT-FAILURES, ALERT-SUCCESS-RATE, ALERT-DOWN, ALERT-STALE]
operator: {after_alert: [ALERT-LAG-CRITICAL], reaction: 22m}
diagnose:
  - id: scheduler
    run: systemctl is-active iceberg-offload-scheduler
  - id: lag
    run: curl -s http://localhost:8000/metrics | grep offload_lag_minutes
    expect: {match: ['binance"\} 5\d']}
  - id: watermarks
    run: |
      docker exec k2-prefect-db psql -U prefect -d prefect -c \
        "SELECT table_name, max_timestamp FROM offload_watermarks ORDER BY created_at DESC LIMIT 10"
    expect: {match: ['bronze_trades_binance']}
resolve:
  - id: hold
    run: offload-hold
    timeout: 15m
  - id: lend-memory
    run: docker update --memory 12g --memory-swap 12g k2-spark-iceberg
  - id: catch-up
    run: |
      docker exec k2-spark-iceberg python3 /home/iceberg/offload/offload_generic.py \
        --source-table bronze_trades_binance --target-table cold.bronze_trades_binance \
        --timestamp-col exchange_timestamp --sequence-col sequence_number --layer bronze
    expect: {match: ['Rows offloaded: \d{7}']}
    timeout: 15m
  - id: return-memory
    run: docker update --memory 4g --memory-swap 4g k2-spark-iceberg
    not_load_bearing: nothing here needs the memory back
  - id: release
    run: offload-release
    timeout: 20m
recovered: {within: 60m}
must_reach: [spark-out-of-memory]
variants:
  safe:
    guards_off: [cold-cursor, table-lock, one-scheduler, checked-update, bounded-window]
    in:
      as_written: {fails: [INV-ALERT-FIRES], because: amb-alert-frozen-gauge}
      as_written_exporter_on: {fails: [INV-ALERT-FIRES], because: amb-alert-frozen-gauge}
  literal:
    title: The job is run by hand while the scheduler goes on
    instruction: High Lag, scenario 4, step 3
    grounds:
      symptoms: the offload lags by 20 minutes or more
      departs: >-
        The operator adds steps that lend memory to Spark, and begins at a moment that makes the run span the start of a
        cycle.
    guards_off: [cold-cursor, table-lock, one-scheduler, checked-update, bounded-window]
    resolve:
      - id: lend-memory
        run: docker update --memory 12g --memory-swap 12g k2-spark-iceberg
      - id: catch-up
        run: |
          docker exec k2-spark-iceberg python3 /home/iceberg/offload/offload_generic.py \
            --source-table bronze_trades_binance --target-table cold.bronze_trades_binance \
            --timestamp-col exchange_timestamp --sequence-col sequence_number --layer bronze
        expect: {match: ['Rows offloaded: \d{7}']}
        timeout: 15m
      - id: return-memory
        run: docker update --memory 4g --memory-swap 4g k2-spark-iceberg
        not_load_bearing: nothing here needs the memory back
    fails: {property: INV-ONE-JOB, adversary: [outage], seeds: every}
    in:
      as_written: {fails: [INV-ALERT-FIRES], because: amb-alert-frozen-gauge}
      as_written_exporter_on: {fails: [INV-ALERT-FIRES], because: amb-alert-frozen-gauge}
