# yaml-language-server: $schema=../scenario.schema.json
id: watermark-silent-offload-failure
system: offload
title: Runs complete and move nothing, until engineering mends the flow
severity: P1
covers: [watermark-silent-offload-failure]
why: >-
  A buffer in seconds where minutes are meant makes every window empty, which counts as success (amb-success-zero-rows).
  The runbook's workaround runs the job by hand and says that this bypasses the watermark. It uses the same one as the
  flow (amb-manual-run-concurrent), so the correction holds the schedule meanwhile.
cluster: {replicas: 7, clients: 1}
settings: {scheduler: prefect, schema: history}
inject:
  - label: wrong-unit
    fault: operator.mistake
    on: {mark: cycle-completed, after: "{1..8 m}"}
    target: [6]
    params:
      script: |
        sed -i 's/^BUFFER_MINUTES = .*/BUFFER_MINUTES = 300/' /opt/k2/offload/flows/iceberg_offload_flow.py
        docker restart k2-prefect-worker
signals:
  rules: [ALERT-FAILURES, ALERT-LAG-CRITICAL, ALERT-TOO-SLOW, ALERT-STALE, ALERT-DOWN, ALERT-LAG-ELEVATED, ALERT-SLOW,
    ALERT-SUCCESS-RATE, ALERT-THROUGHPUT]
  must_fire:
    - {id: ALERT-STALE, within: 67m}
  may_fire: [ALERT-DOWN]
operator: {after_alert: [ALERT-STALE], reaction: 2m}
diagnose:
  - id: worker-log
    run: docker logs k2-prefect-worker --tail=50
    expect: {match: ['COMPLETED.*Rows offloaded: 0$']}
  - id: rows-wait
    run: |
      last=$(docker exec k2-prefect-db psql -U prefect -d prefect -tAc "SELECT MAX(max_timestamp) FROM offload_watermarks")
      docker exec k2-clickhouse clickhouse-client -q \
        "SELECT COUNT(*) FROM bronze_trades_binance WHERE exchange_timestamp > '$last'"
    expect: {match: ['^\d{6}$']}
resolve:
  - id: hold
    run: offload-hold
    timeout: 15m
  - id: by-hand
    run: |
      docker exec k2-spark-iceberg python3 /home/iceberg/offload/offload_generic.py \
        --source-table bronze_trades_binance --target-table cold.bronze_trades_binance \
        --timestamp-col exchange_timestamp --sequence-col sequence_number --layer bronze
    expect: {match: ['Rows offloaded: [1-9]']}
    not_load_bearing: it shows that the job works and the flow does not
  - id: escalate
    run: escalate --to 'engineering lead' the job works by hand and moves nothing in the flow
  - id: mend-flow
    run: |
      sleep 300
      sed -i 's/^BUFFER_MINUTES = .*/BUFFER_MINUTES = 5/' /opt/k2/offload/flows/iceberg_offload_flow.py
    timeout: 6m
  - id: release
    run: offload-release
    timeout: 20m
gates:
  - {id: code-bug, act: escalate, about: engineering lead, within: 15m}
recovered: {within: 60m}
must_reach: [window-empty]
variants:
  safe:
    follows: correction
    guards_off: [cold-cursor, table-lock, one-scheduler, checked-update, bounded-window]
    in:
      as_written: {fails: [INV-ALERT-FIRES], because: amb-alert-as-written-v2}
      as_written_exporter_on: {fails: [INV-ALERT-FIRES], because: amb-alert-as-written-v2}
