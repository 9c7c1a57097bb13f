# yaml-language-server: $schema=../scenario.schema.json
id: scheduler-not-started
system: offload
title: The worker was stopped by hand, and is started
severity: P1
covers: [scheduler-not-started]
why: >-
  A stop of a few minutes across the quarter of an hour leaves one late run. It starts with the worker, and the run that
  the runbook triggers ten seconds later works beside it (amb-late-runs). The correction triggers nothing while a run is
  late.
cluster: {replicas: 7, clients: 1}
settings: {scheduler: prefect}
inject:
  - label: cause
    fault: pipeline.trouble
    on: {mark: cycle-completed, after: "{720..860 s}"}
    target: [5]
    params: {how: stopped}
signals:
  rules: [ALERT-FAILURES, ALERT-LAG-CRITICAL, ALERT-TOO-SLOW, ALERT-STALE, ALERT-DOWN, ALERT-LAG-ELEVATED, ALERT-SLOW,
    ALERT-SUCCESS-RATE, ALERT-THROUGHPUT]
  must_fire:
    - {id: ALERT-DOWN, within: 3m}
operator: {after_alert: [ALERT-DOWN], reaction: 1m, start: 10m}
diagnose:
  - id: worker
    run: docker ps -a --filter name=k2-prefect-worker --format '{{.Status}}'
    expect: {match: ['Exited \(0\)']}
  - id: metrics
    run: curl -s http://localhost:8000/metrics
    expect: {code: 7}
  - id: dependencies
    run: |
      docker ps
      curl -s http://localhost:4200/api/health
    expect: {match: ['k2-clickhouse', 'k2-prefect-db', '^true']}
resolve:
  - id: start
    run: |
      docker exec k2-prefect-server prefect flow-run ls | grep LATE ||
        docker exec k2-prefect-server prefect deployment run iceberg-offload-main/iceberg-offload-15min
      docker start k2-prefect-worker
      sleep 10
      docker exec k2-prefect-worker prefect worker ls
    expect: {match: ['ONLINE']}
recovered: {within: 10m}
must_reach: ['alert:ALERT-DOWN']
variants:
  safe:
    guards_off: [cold-cursor, table-lock, one-scheduler, checked-update, bounded-window]
    in:
      as_written:
        {fails: [INV-STEP-AS-EXPECTED], because: amb-alert-as-written-v2 pages before the worker stops}
      as_written_exporter_on: {fails: [INV-ALERT-FIRES], because: amb-alert-scheduler-delay}
  literal:
    title: A run is triggered beside the late one
    instruction: Start the worker and trigger a run (scenario 1 of Offload Failure, Watermark Recovery and Scheduler Recovery)
    grounds:
      symptoms: the scheduler is down
      assumes: The stop spans the start of a cycle, and no concurrency limit is set in Prefect.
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
      as_written:
        {fails: [INV-STEP-AS-EXPECTED], because: amb-alert-as-written-v2 pages before the worker stops}
      as_written_exporter_on: {fails: [INV-ALERT-FIRES], because: amb-alert-scheduler-delay}
