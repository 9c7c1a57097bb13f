# yaml-language-server: $schema=../scenario.schema.json
id: scheduler-crashed
system: offload
title: The scheduler crashes in the middle of a job, and is started again
severity: P1
covers: [scheduler-crashed]
why: >-
  Its job lives on in the Spark container, and a new scheduler begins with a cycle at once (amb-orphan-after-kill). The
  runbook does not look for the orphan; the correction waits for it.
cluster: {replicas: 7, clients: 1}
settings: {scheduler: systemd}
inject:
  - label: slow-job
    fault: spark.stall
    on: {mark: batch-read, nth: 3}
    target: [2]
    for: "{270..480 s}"
  - label: crash
    fault: process.crash
    on: {mark: batch-read, nth: 3, after: "{1..20 s}"}
    target: [6]
    params: {cause: "{crash | oom-kill}"}
signals:
  rules: [ALERT-FAILURES, ALERT-LAG-CRITICAL, ALERT-TOO-SLOW, ALERT-STALE, ALERT-DOWN, ALERT-LAG-ELEVATED, ALERT-SLOW,
    ALERT-SUCCESS-RATE, ALERT-THROUGHPUT]
  must_fire:
    - {id: ALERT-DOWN, within: 4m}
operator: {after_alert: [ALERT-DOWN], reaction: 1m, start: 15m}
diagnose:
  - id: status
    run: systemctl status iceberg-offload-scheduler
    expect: {code: 3, match: ['Active: failed']}
  - id: journal
    run: journalctl -u iceberg-offload-scheduler -n 50
    expect: {match: ['CYCLE STARTED']}
  - id: health
    run: iceberg-health-check.sh
    expect: {match: ['metrics: 000', 'clickhouse: 1', 'postgres: 1']}
  - id: jobs
    run: docker exec k2-spark-iceberg ps aux | grep python3
    expect: {match: ['offload_generic']}
resolve:
  - id: await-orphan
    run: for _ in $(seq 24); do docker exec k2-spark-iceberg pgrep -f offload_generic || break; sleep 15; done
    timeout: 7m
  - id: start
    run: sudo systemctl start iceberg-offload-scheduler
recovered: {within: 10m}
must_reach: [spark-orphan-ended]
variants:
  safe:
    guards_off: [cold-cursor, table-lock, one-scheduler, checked-update, bounded-window]
    in:
      as_written: {fails: [INV-ALERT-FIRES], because: amb-alert-scheduler-delay}
      as_written_exporter_on: {fails: [INV-ALERT-FIRES], because: amb-alert-scheduler-delay}
  literal:
    title: The scheduler is started beside its orphan
    instruction: Scheduler Recovery 1.0 (commit 5f894e1), scenario 2, step 3
    grounds:
      symptoms: the scheduler is down
      assumes: A job stalls for minutes, and its scheduler crashes just then.
    guards_off: [cold-cursor, table-lock, one-scheduler, checked-update, bounded-window]
    resolve:
      # The text runs `systemctl reset-failed` first. The model has no start limit for that command to clear.
      - id: start
        run: sudo systemctl restart iceberg-offload-scheduler
    fails: {property: INV-ONE-JOB, adversary: [slow-job, crash], seeds: every}
    in:
      as_written: {fails: [INV-ALERT-FIRES], because: amb-alert-scheduler-delay}
      as_written_exporter_on: {fails: [INV-ALERT-FIRES], because: amb-alert-scheduler-delay}
