# yaml-language-server: $schema=../scenario.schema.json
id: lag-watermark-not-updating
system: offload
title: Cycles complete while the watermark stands, until the database takes writes again
severity: P1
covers: [lag-watermark-not-updating]
why: >-
  The job swallows the error of its update (amb-update-error-swallowed). The runbook then sets the watermark to the
  newest row of ClickHouse, which skips every row that is not yet cold (amb-manual-watermark). Both variants have the
  guard cold-cursor: without it each cycle appends its window again, long before the alert.
cluster: {replicas: 7, clients: 1}
settings: {scheduler: systemd, schema: history}
inject:
  - label: read-only
    fault: operator.mistake
    on: {mark: cycle-completed, after: "{1..8 m}"}
    target: [6]
    params:
      script: |
        docker exec k2-prefect-db psql -U prefect -d prefect \
          -c "ALTER SYSTEM SET default_transaction_read_only = on" -c "SELECT pg_reload_conf()"
signals:
  rules: [ALERT-FAILURES, ALERT-LAG-CRITICAL, ALERT-TOO-SLOW, ALERT-STALE, ALERT-DOWN, ALERT-LAG-ELEVATED, ALERT-SLOW,
    ALERT-SUCCESS-RATE, ALERT-THROUGHPUT]
  must_fire:
    - {id: ALERT-STALE, within: 67m}
operator: {after_alert: [ALERT-STALE], reaction: 2m}
diagnose:
  - id: log
    run: tail -6 /tmp/iceberg-offload-scheduler.log
    expect: {match: ['watermark update failed', 'CYCLE COMPLETED']}
  - id: watermarks
    run: |
      docker exec k2-prefect-db psql -U prefect -d prefect -c \
        "SELECT table_name, max_timestamp FROM offload_watermarks ORDER BY created_at DESC LIMIT 10"
    expect: {match: ['bronze_trades_binance']}
resolve:
  - id: hold
    run: offload-hold
    timeout: 15m
  - id: repair-database
    run: |
      docker exec k2-prefect-db psql -U prefect -d prefect \
        -c "ALTER SYSTEM SET default_transaction_read_only = off" -c "SELECT pg_reload_conf()"
  - id: set-watermark
    run: |
      for table in bronze_trades_binance bronze_trades_kraken; do
        read -r day time sequence < <(docker exec k2-spark-iceberg spark-sql -e \
          "SELECT MAX(exchange_timestamp), MAX(sequence_number) FROM cold.$table")
        docker exec k2-prefect-db psql -U prefect -d prefect -c "
          INSERT INTO offload_watermarks (table_name, max_timestamp, sequence_number)
          VALUES ('$table', '$day $time', $sequence)"
      done
    expect: {match: ['INSERT 0 1']}
    not_load_bearing: with cold-cursor the next job does the same
  - id: release
    run: offload-release
    timeout: 20m
recovered: {within: 60m}
must_reach: [update-error-swallowed]
variants:
  safe:
    guards_off: [table-lock, one-scheduler, checked-update, bounded-window]
    in:
      as_written: {fails: [INV-ALERT-FIRES], because: amb-update-error-swallowed}
      as_written_exporter_on: {fails: [INV-ALERT-FIRES], because: amb-update-error-swallowed}
  literal:
    title: The watermark is taken from the warm table
    instruction: High Lag, scenario 2, step 4
    grounds:
      symptoms: the watermark is stale
      assumes: >-
        The watermark is stuck while the newest rows have not reached the cold table. The runbook warns to take the step only
        if the scheduler works, and step repair-database is ours.
    guards_off: [table-lock, one-scheduler, checked-update, bounded-window]
    resolve:
      - id: repair-database
        run: |
          docker exec k2-prefect-db psql -U prefect -d prefect \
            -c "ALTER SYSTEM SET default_transaction_read_only = off" -c "SELECT pg_reload_conf()"
      - id: set-watermark
        run: |
          warm() { docker exec k2-clickhouse clickhouse-client -q "SELECT MAX($1) FROM bronze_trades_binance"; }
          docker exec k2-prefect-db psql -U prefect -d prefect -c \
            "INSERT INTO offload_watermarks (table_name, max_timestamp, sequence_number)
             VALUES ('bronze_trades_binance', '$(warm exchange_timestamp)', $(warm sequence_number))"
    fails: {property: INV-WM-COVER, adversary: [read-only], seeds: every}
    in:
      as_written: {fails: [INV-ALERT-FIRES], because: amb-update-error-swallowed}
      as_written_exporter_on: {fails: [INV-ALERT-FIRES], because: amb-update-error-swallowed}
