# yaml-language-server: $schema=../scenario.schema.json
id: offload-failure-scheduler-not-running
system: offload
title: The worker is killed in the middle of a job and is started again
severity: P1
covers: [offload-failure-scheduler-not-running]
why: >-
  A job runs in the Spark container and outlives the worker that began it. The runbook starts the worker and triggers a
  run at once, which takes the same window as the orphan (amb-orphan-after-kill). The correction waits for the orphan.
cluster: {replicas: 7, clients: 1}
settings: {scheduler: prefect}
inject:
  - label: slow-job
    fault: spark.stall
    on: {mark: batch-read, nth: 3}
    target: [2]
    for: "{360..720 s}"
  - label: killed
    fault: process.crash
    on: {mark: batch-read, nth: 3, after: "{1..20 s}"}
    target: [5]
    params: {cause: oom-kill}
signals:
  rules: [ALERT-FAILURES, ALERT-LAG-CRITICAL, ALERT-TOO-SLOW, ALERT-STALE, ALERT-DOWN, ALERT-LAG-ELEVATED, ALERT-SLOW,
    ALERT-SUCCESS-RATE, ALERT-THROUGHPUT]
  must_fire:
    - {id: ALERT-DOWN, within: 4m}
operator: {after_alert: [ALERT-DOWN], reaction: 2m, start: 15m}
diagnose:
  - id: alerts
    run: curl -s http://localhost:9090/api/v1/alerts
    expect: {match: ['IcebergOffloadSchedulerDown']}
  - id: worker
    run: docker ps -a --filter name=k2-prefect-worker --format '{{.Status}}'
    expect: {match: ['Exited \(137\)']}
  - id: why
    run: docker inspect k2-prefect-worker | jq '.[0].State.OOMKilled'
    expect: {match: ['true']}
  - id: worker-log
    run: docker logs k2-prefect-worker --tail=50
    expect: {match: ['CYCLE STARTED']}
  - id: jobs
    run: docker exec k2-spark-iceberg ps aux | grep python3
    expect: {match: ['offload_generic']}
resolve:
  - id: hold
    run: offload-hold
    timeout: 15m
  - id: release
    run: offload-release
    timeout: 20m
recovered: {within: 30m}
must_reach: [spark-orphan-ended]
variants:
  safe:
    guards_off: [cold-cursor, table-lock, one-scheduler, checked-update, bounded-window]
    in:
      as_written: {fails: [INV-OBS], because: amb-alert-as-written-v2}
      as_written_exporter_on: {fails: [INV-ALERT-FIRES], because: amb-alert-scheduler-delay}
  literal:
    title: The worker is started, and a run triggered, beside the orphan
    instruction: Start the worker and trigger a run (scenario 1 of Offload Failure, Watermark Recovery and Scheduler Recovery)
    grounds:
      symptoms: the scheduler is down
      assumes: A job stalls for minutes, and its worker is killed just then.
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
    fails: {property: INV-ONE-JOB, adversary: [slow-job, killed], seeds: every}
    in:
      as_written: {fails: [INV-ONE-JOB], because: amb-orphan-after-kill}
      as_written_exporter_on: {fails: [INV-ALERT-FIRES], because: amb-alert-scheduler-delay}
