# yaml-language-server: $schema=../scenario.schema.json
id: offload-failure-watermark-corruption
system: offload
title: Invalid watermark rows make a table fail, and are deleted
severity: P1
covers: [offload-failure-watermark-corruption]
why: >-
  The runbook keeps the newest ten rows of the table. The corrupt rows are the newest, so it deletes the good history
  and keeps the damage (amb-prune-keeps-corrupt). The correction deletes what is invalid.
cluster: {replicas: 7, clients: 1}
settings: {scheduler: prefect, schema: history}
inject:
  - label: bad-rows
    fault: watermark.damage
    on: {mark: cycle-completed, after: "{1..8 m}"}
    target: [1]
    params: {how: nulled, copies: 120}
signals:
  rules: [ALERT-FAILURES, ALERT-LAG-CRITICAL, ALERT-TOO-SLOW, ALERT-STALE, ALERT-DOWN, ALERT-LAG-ELEVATED, ALERT-SLOW,
    ALERT-SUCCESS-RATE, ALERT-THROUGHPUT]
  must_fire:
    - {id: ALERT-FAILURES, within: 22m}
  may_fire: [ALERT-SLOW, ALERT-TOO-SLOW, ALERT-SUCCESS-RATE, ALERT-LAG-ELEVATED, ALERT-LAG-CRITICAL]
operator: {after_alert: [ALERT-FAILURES], reaction: 2m}
diagnose:
  - id: worker-log
    run: docker logs k2-prefect-worker --tail=50
    expect: {match: ['watermark is NULL']}
  - id: count
    run: |
      docker exec k2-prefect-db psql -U prefect -d prefect -c \
        "SELECT table_name, COUNT(*) FROM offload_watermarks GROUP BY table_name HAVING COUNT(*) > 100"
    expect: {match: ['bronze_trades_binance']}
resolve:
  - id: hold
    run: offload-hold
    timeout: 15m
  - id: back-up
    run: docker exec k2-prefect-db pg_dump -U prefect -d prefect -t offload_watermarks > /tmp/watermarks_backup.sql
  - id: delete-invalid
    run: |
      docker exec k2-prefect-db psql -U prefect -d prefect -c \
        "DELETE FROM offload_watermarks WHERE max_timestamp IS NULL"
    expect: {match: ['DELETE 120']}
  - id: release
    run: offload-release
    timeout: 20m
recovered: {within: 30m}
must_reach: [job-failed]
variants:
  safe:
    guards_off: [cold-cursor, table-lock, one-scheduler, checked-update, bounded-window]
    in:
      as_written: {fails: [INV-ALERT-FIRES], because: amb-alert-as-written-v2}
      as_written_exporter_on:
        {fails: [INV-ALERT-FIRES, INV-NO-FALSE-ALERT], because: amb-alert-consecutive or amb-alert-as-written-v2}
  literal:
    title: All but the newest ten rows are deleted
    instruction: Offload Failure, scenario 4, step 3
    grounds:
      symptoms: offloads fail
      assumes: The newest 120 rows of the table are the corrupt ones.
    guards_off: [cold-cursor, table-lock, one-scheduler, checked-update, bounded-window]
    resolve:
      - id: back-up
        run: docker exec k2-prefect-db pg_dump -U prefect -d prefect -t offload_watermarks > /tmp/watermarks_backup.sql
      - id: prune
        run: |
          docker exec k2-prefect-db psql -U prefect -d prefect -c \
            "DELETE FROM offload_watermarks WHERE table_name = 'bronze_trades_binance' AND id NOT IN (
               SELECT id FROM offload_watermarks WHERE table_name = 'bronze_trades_binance'
               ORDER BY created_at DESC LIMIT 10)"
        expect: {match: ['DELETE 1\d\d']}
      - id: a-valid-watermark-is-left
        run: |
          docker exec k2-prefect-db psql -U prefect -d prefect -t -c \
            "SELECT COUNT(*) FROM offload_watermarks WHERE table_name = 'bronze_trades_binance' AND max_timestamp IS NOT NULL"
        expect: {match: ['[1-9]']}
    fails: {property: INV-STEP-AS-EXPECTED, adversary: [bad-rows], seeds: every}
    in:
      as_written: {fails: [INV-ALERT-FIRES], because: amb-alert-as-written-v2}
      as_written_exporter_on: {fails: [INV-ALERT-FIRES, INV-STEP-AS-EXPECTED], because: amb-alert-consecutive or the literal steps}
