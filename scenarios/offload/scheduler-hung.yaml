# yaml-language-server: $schema=../scenario.schema.json
id: scheduler-hung
system: offload
title: The scheduler hangs on a stuck job, and both are killed
severity: P1
covers: [scheduler-hung]
why: >-
  To systemd and to the health check a hung scheduler is active. The runbook's fastest path kills and starts it, and
  leaves the job with its old window (amb-force-kill-mid-cycle). The correction ends the job too, and makes sure that it
  had not committed.
cluster: {replicas: 7, clients: 1}
settings: {scheduler: systemd}
inject:
  - label: slow-job
    fault: spark.stall
    on: {mark: batch-read, nth: 3}
    target: [2]
  - label: cause
    fault: pipeline.trouble
    on: {mark: batch-read, nth: 3, after: "{1..20 s}"}
    target: [6]
    params: {how: hung}
signals:
  rules: [ALERT-FAILURES, ALERT-LAG-CRITICAL, ALERT-TOO-SLOW, ALERT-STALE, ALERT-DOWN, ALERT-LAG-ELEVATED, ALERT-SLOW,
    ALERT-SUCCESS-RATE, ALERT-THROUGHPUT]
  must_fire:
    - {id: ALERT-LAG-CRITICAL, within: 22m}
  may_fire: [ALERT-LAG-ELEVATED]
operator: {after_alert: [ALERT-LAG-CRITICAL], reaction: 1m, start: 15m}
diagnose:
  - id: health
    run: iceberg-health-check.sh
    expect: {match: ['scheduler: active', 'metrics: 200', 'failures: 0']}
  - id: log
    run: tail -1 /tmp/iceberg-offload-scheduler.log
    expect: {match: ['CYCLE STARTED']}
  - id: jobs
    run: docker exec k2-spark-iceberg ps aux | grep python3
    expect: {match: ['offload_generic']}
resolve:
  - id: kill
    run: sudo systemctl kill -s SIGKILL iceberg-offload-scheduler
  - id: kill-job
    run: |
      docker exec k2-spark-iceberg pkill -f offload_generic
      cold=$(docker exec k2-spark-iceberg spark-sql -e "SELECT MAX(exchange_timestamp) FROM cold.bronze_trades_binance")
      docker exec k2-prefect-db psql -U prefect -d prefect -tAc \
        "SELECT last_offload_timestamp = '$cold' FROM offload_watermarks WHERE table_name = 'bronze_trades_binance'"
    expect: {match: ['^t$']}
  - id: start
    run: sudo systemctl start iceberg-offload-scheduler
recovered: {within: 10m}
must_reach: [scheduler-hangs]
variants:
  safe:
    guards_off: [cold-cursor, table-lock, one-scheduler, checked-update, bounded-window]
    in:
      as_written: {fails: [INV-ALERT-FIRES], because: amb-alert-frozen-gauge}
      as_written_exporter_on: {fails: [INV-ALERT-FIRES], because: amb-alert-frozen-gauge}
  literal:
    title: Only the scheduler is killed
    instruction: Scheduler Recovery 1.0 (commit 5f894e1), Fastest Recovery Path, step 4
    grounds:
      symptoms: the scheduler hangs
      assumes: A job stalls, and its scheduler hangs just then.
    guards_off: [cold-cursor, table-lock, one-scheduler, checked-update, bounded-window]
    resolve:
      - id: kill
        run: sudo systemctl kill -s SIGKILL iceberg-offload-scheduler
      - id: start
        run: sudo systemctl start iceberg-offload-scheduler
    fails: {property: INV-ONE-JOB, adversary: [slow-job, cause], seeds: every}
    in:
      as_written: {fails: [INV-ALERT-FIRES], because: amb-alert-frozen-gauge}
      as_written_exporter_on: {fails: [INV-ALERT-FIRES], because: amb-alert-frozen-gauge}
