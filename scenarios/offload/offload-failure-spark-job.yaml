# yaml-language-server: $schema=../scenario.schema.json
id: offload-failure-spark-job
system: offload
title: Jobs fail for want of heap, driver or rights, and Spark is repaired
severity: P1
covers: [offload-failure-spark-job]
why: >-
  The runbook has a cure for the heap and one for the driver. For a warehouse that cannot be written it has only the
  check, so the jobs go on failing. The correction adds the repair, and lets no job run while the container restarts.
cluster: {replicas: 7, clients: 1}
settings: {scheduler: prefect}
inject:
  - label: cause
    fault: pipeline.trouble
    on: {mark: cycle-completed, after: "{1..8 m}"}
    target: [2]
    params: {how: "{memory-full | no-driver | warehouse-read-only}"}
signals:
  rules: [ALERT-FAILURES, ALERT-LAG-CRITICAL, ALERT-TOO-SLOW, ALERT-STALE, ALERT-DOWN, ALERT-LAG-ELEVATED, ALERT-SLOW,
    ALERT-SUCCESS-RATE, ALERT-THROUGHPUT]
  must_fire:
    - {id: ALERT-FAILURES, within: 32m}
  may_fire: [ALERT-SLOW, ALERT-TOO-SLOW, ALERT-SUCCESS-RATE, ALERT-LAG-ELEVATED, ALERT-LAG-CRITICAL, ALERT-DOWN]
operator: {after_alert: [ALERT-FAILURES], reaction: 2m}
diagnose:
  - id: container
    run: docker ps | grep spark-iceberg
    expect: {match: ['Up ']}
  - id: worker-log
    run: docker logs k2-prefect-worker --tail=50
    expect: {match: ['OutOfMemoryError|ClassNotFoundException|AccessDeniedException']}
resolve:
  - id: hold
    run: offload-hold
    timeout: 15m
  - id: repair
    run: |
      if docker logs k2-prefect-worker | grep -m1 OutOfMemoryError; then docker restart k2-spark-iceberg; fi
      docker exec k2-spark-iceberg ls /opt/spark/jars | grep clickhouse ||
        docker compose up -d --build --force-recreate spark-iceberg
      sleep 30
      docker exec k2-spark-iceberg ls -ld /home/iceberg/warehouse
      docker exec k2-spark-iceberg chmod 775 /home/iceberg/warehouse
  - id: release
    run: offload-release
    timeout: 20m
recovered: {within: 30m}
must_reach: [job-failed]
variants:
  safe:
    follows: correction
    guards_off: [cold-cursor, table-lock, one-scheduler, checked-update, bounded-window]
    in:
      # With its memory full Spark crawls, and while nobody is paged a flow run lasts into the next.
      as_written: {fails: [INV-ALERT-FIRES, INV-ONE-SCHED], because: amb-alert-as-written-v2}
      as_written_exporter_on:
        {fails: [INV-NO-FALSE-ALERT, INV-ONE-SCHED], because: amb-alert-as-written-v2 or amb-alert-consecutive}
