# yaml-language-server: $schema=../scenario.schema.json
id: watermark-table-missing
system: offload
title: The watermarks are lost, restored from the daily dump and raised to the cold maximum
severity: P1
covers: [watermark-table-missing]
why: >-
  The runbook starts again 24 hours back, and so appends once more what the cold table has (amb-init-24h). Its CREATE
  TABLE never arrives, since docker exec passes no input without -i. A dump is too old as well: only the cold table
  knows the right value. The clock starts at the stale watermark, which is this runbook's alert.
cluster: {replicas: 7, clients: 1}
settings: {scheduler: prefect, schema: history}
prepare:
  - id: daily-dump
    run: |
      sleep 60
      docker exec k2-prefect-db pg_dump -U prefect -d prefect -t offload_watermarks > /root/watermarks.sql
inject:
  - label: lost
    fault: watermark.damage
    on: {mark: cycle-completed, nth: 2, after: "{1..8 m}"}
    target: [1]
    params: {how: "{dropped | emptied}"}
signals:
  rules: [ALERT-FAILURES, ALERT-LAG-CRITICAL, ALERT-TOO-SLOW, ALERT-STALE, ALERT-DOWN, ALERT-LAG-ELEVATED, ALERT-SLOW,
    ALERT-SUCCESS-RATE, ALERT-THROUGHPUT]
  must_fire:
    - {id: ALERT-STALE, within: 67m}
  may_fire: [ALERT-SLOW, ALERT-TOO-SLOW, ALERT-SUCCESS-RATE, ALERT-LAG-ELEVATED, ALERT-LAG-CRITICAL, ALERT-FAILURES]
operator: {after_alert: [ALERT-STALE], reaction: 2m, start: 15m}
diagnose:
  - id: tables
    run: docker exec k2-prefect-db psql -U prefect -d prefect -c '\dt'
    expect: {match: ['flow_run']}
  - id: worker-log
    run: docker logs k2-prefect-worker --tail=50
    expect: {match: ['does not exist|watermark not found']}
resolve:
  - id: hold
    run: offload-hold
    timeout: 15m
  - id: restore
    run: |
      docker exec k2-prefect-db psql -U prefect -d prefect -c "DROP TABLE IF EXISTS offload_watermarks"
      docker exec -i k2-prefect-db psql -U prefect -d prefect < /root/watermarks.sql
      docker exec k2-prefect-db psql -U prefect -d prefect -tAc "SELECT COUNT(*) FROM offload_watermarks"
    expect: {match: ['^4$']}
  - id: raise
    run: |
      for table in bronze_trades_binance bronze_trades_kraken; do
        read -r day time sequence < <(docker exec k2-spark-iceberg spark-sql -e \
          "SELECT MAX(exchange_timestamp), MAX(sequence_number) FROM cold.$table")
        docker exec k2-prefect-db psql -U prefect -d prefect -c "
          INSERT INTO offload_watermarks (table_name, max_timestamp, sequence_number)
          VALUES ('$table', '$day $time', $sequence)"
      done
    expect: {match: ['INSERT 0 1']}
  - id: release
    run: offload-release
    timeout: 20m
recovered: {within: 60m}
must_reach: [job-failed, 'alert:ALERT-FAILURES']
variants:
  safe:
    guards_off: [cold-cursor, table-lock, one-scheduler, checked-update, bounded-window]
    in:
      as_written: {fails: [INV-ALERT-FIRES], because: amb-alert-as-written-v2}
      as_written_exporter_on: {fails: [INV-ALERT-FIRES], because: amb-alert-as-written-v2}
  literal:
    title: The watermarks are set 24 hours back
    instruction: Watermark Recovery, scenario 3, step 3
    grounds:
      symptoms: the watermark is stale
      assumes: The cold table already holds the last 24 hours, and the operator does not adapt the starting point.
    guards_off: [cold-cursor, table-lock, one-scheduler, checked-update, bounded-window]
    inject:
      - label: lost
        fault: watermark.damage
        on: {mark: cycle-completed, nth: 2, after: "{1..8 m}"}
        target: [1]
        params: {how: emptied}
    resolve:
      - id: create
        run: |
          docker exec k2-prefect-db psql -U prefect -d prefect <<'SQL'
          CREATE TABLE IF NOT EXISTS offload_watermarks (
            id SERIAL PRIMARY KEY, table_name VARCHAR(255) NOT NULL, max_timestamp TIMESTAMP NOT NULL,
            sequence_number BIGINT NOT NULL, created_at TIMESTAMP DEFAULT NOW());
          SQL
        expect: {no_match: ['CREATE TABLE']}
      - id: initialise
        run: |
          start=$(docker exec k2-clickhouse clickhouse-client -q "SELECT NOW() - INTERVAL 24 HOUR FORMAT TSV")
          for table in bronze_trades_binance bronze_trades_kraken; do
            sequence=$(docker exec k2-clickhouse clickhouse-client -q \
              "SELECT MAX(sequence_number) FROM $table WHERE exchange_timestamp < now() - INTERVAL 24 HOUR")
            docker exec k2-prefect-db psql -U prefect -d prefect -c \
              "INSERT INTO offload_watermarks (table_name, max_timestamp, sequence_number)
               VALUES ('$table', '$start', $sequence)"
          done
    fails: {property: INV-NO-DUP, adversary: [lost], seeds: every}
    in:
      as_written: {fails: [INV-ALERT-FIRES], because: amb-alert-as-written-v2}
      as_written_exporter_on: {fails: [INV-ALERT-FIRES], because: amb-alert-as-written-v2}
