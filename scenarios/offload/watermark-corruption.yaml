# yaml-language-server: $schema=../scenario.schema.json
id: watermark-corruption
system: offload
title: A watermark lies in the future, and is reset to the cold maximum
severity: P1
covers: [watermark-corruption]
why: >-
  Every window is empty and every run completes. The runbook has a safe point only for a watermark that went back. It is
  the largest value in the table, which here is the corrupt one (amb-future-watermark). Only the newest row of the cold
  table is safe.
cluster: {replicas: 7, clients: 1}
settings: {scheduler: prefect, schema: history}
inject:
  - label: future
    fault: watermark.damage
    on: {mark: cycle-completed, after: "{1..8 m}"}
    target: [1]
    params: {how: future, copies: "{11..20}"}
signals:
  rules: [ALERT-FAILURES, ALERT-LAG-CRITICAL, ALERT-TOO-SLOW, ALERT-STALE, ALERT-DOWN, ALERT-LAG-ELEVATED, ALERT-SLOW,
    ALERT-SUCCESS-RATE, ALERT-THROUGHPUT]
  must_fire:
    - {id: ALERT-STALE, within: 67m}
operator: {after_alert: [ALERT-STALE], reaction: 2m}
diagnose:
  - id: age
    run: curl -sG http://localhost:9090/api/v1/query --data-urlencode 'query=time() - watermark_timestamp_seconds > 3600'
    expect: {match: ['bronze_trades_binance']}
  - id: entries
    run: |
      docker exec k2-prefect-db psql -U prefect -d prefect -c \
        "SELECT table_name, COUNT(*), MAX(max_timestamp) > NOW() FROM offload_watermarks GROUP BY table_name"
    expect: {match: ['binance \| +[12]\d \| t']}
resolve:
  - id: hold
    run: offload-hold
    timeout: 15m
  - id: back-up
    run: docker exec k2-prefect-db pg_dump -U prefect -d prefect -t offload_watermarks > /tmp/watermarks_backup.sql
  - id: reset
    run: |
      for table in bronze_trades_binance bronze_trades_kraken; do
        read -r day time sequence < <(docker exec k2-spark-iceberg spark-sql -e \
          "SELECT MAX(exchange_timestamp), MAX(sequence_number) FROM cold.$table")
        docker exec k2-prefect-db psql -U prefect -d prefect -c "
          DELETE FROM offload_watermarks WHERE table_name = '$table';
          INSERT INTO offload_watermarks (table_name, max_timestamp, sequence_number)
          VALUES ('$table', '$day $time', $sequence)"
      done
    expect: {match: ['INSERT 0 1']}
  - id: release
    run: offload-release
    timeout: 20m
recovered: {within: 60m}
must_reach: [window-empty]
variants:
  safe:
    follows: correction
    guards_off: [cold-cursor, table-lock, one-scheduler, checked-update, bounded-window]
    in:
      as_written: {fails: [INV-ALERT-FIRES], because: amb-alert-as-written-v2}
      as_written_exporter_on: {fails: [INV-ALERT-FIRES], because: amb-alert-as-written-v2}
