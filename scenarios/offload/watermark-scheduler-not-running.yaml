# yaml-language-server: $schema=../scenario.schema.json
id: watermark-scheduler-not-running
system: offload
title: The worker has been down for an hour, and is started again
severity: P1
covers: [watermark-scheduler-not-running]
why: >-
  Nobody has answered SchedulerDown, so the clock starts at the stale watermark. Four runs are late by then, and all
  start together with the worker (amb-late-runs). The correction cancels them and runs one.
cluster: {replicas: 7, clients: 1}
settings: {scheduler: prefect, schema: history}
inject:
  - label: cause
    fault: pipeline.trouble
    on: {mark: cycle-completed, after: "{1..8 m}"}
    target: [5]
    params: {how: stopped}
signals:
  rules: [ALERT-FAILURES, ALERT-LAG-CRITICAL, ALERT-TOO-SLOW, ALERT-STALE, ALERT-DOWN, ALERT-LAG-ELEVATED, ALERT-SLOW,
    ALERT-SUCCESS-RATE, ALERT-THROUGHPUT]
  must_fire:
    - {id: ALERT-STALE, within: 67m}
  may_fire: [ALERT-DOWN]
operator: {after_alert: [ALERT-STALE], reaction: 2m}
diagnose:
  - id: age
    run: curl -sG http://localhost:9090/api/v1/query --data-urlencode 'query=time() - watermark_timestamp_seconds > 3600'
    expect: {match: ['bronze_trades_binance']}
  - id: watermarks
    run: |
      docker exec k2-prefect-db psql -U prefect -d prefect -c \
        "SELECT table_name, max_timestamp FROM offload_watermarks ORDER BY created_at DESC LIMIT 10"
    expect: {match: ['bronze_trades_binance']}
  - id: worker
    run: docker ps -a --filter name=k2-prefect-worker --format '{{.Status}}'
    expect: {match: ['Exited \(0\)']}
resolve:
  - id: hold
    run: offload-hold
    timeout: 15m
  - id: release
    run: offload-release
    timeout: 20m
recovered: {within: 60m}
must_reach: ['alert:ALERT-DOWN']
variants:
  safe:
    guards_off: [cold-cursor, table-lock, one-scheduler, checked-update, bounded-window]
    in:
      as_written: {fails: [INV-ALERT-FIRES], because: amb-alert-as-written-v2}
      as_written_exporter_on: {fails: [INV-ALERT-FIRES], because: amb-alert-as-written-v2}
  literal:
    title: The worker is started with four late runs waiting
    instruction: Start the worker and trigger a run (scenario 1 of Offload Failure, Watermark Recovery and Scheduler Recovery)
    grounds:
      symptoms: the watermark is stale
      assumes: All late runs start together when the worker returns, because no concurrency limit is set in Prefect.
    guards_off: [cold-cursor, table-lock, one-scheduler, checked-update, bounded-window]
    resolve:
      - id: start
        run: |
          docker start k2-prefect-worker
          sleep 10
          docker ps --filter name=k2-prefect-worker
        expect: {match: ['Up ']}
      - id: trigger
        run: docker exec k2-prefect-worker prefect deployment run iceberg-offload-main/iceberg-offload-15min
        expect: {match: ['Created flow run']}
    fails: {property: INV-ONE-SCHED, adversary: [cause], seeds: every}
    in:
      as_written: {fails: [INV-ALERT-FIRES], because: amb-alert-as-written-v2}
      as_written_exporter_on: {fails: [INV-ALERT-FIRES], because: amb-alert-as-written-v2}
