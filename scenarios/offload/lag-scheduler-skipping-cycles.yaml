# yaml-language-server: $schema=../scenario.schema.json
id: lag-scheduler-skipping-cycles
system: offload
title: The worker is up and runs no cycle, until it is restarted and its schedule resumed
severity: P1
covers: [lag-scheduler-skipping-cycles]
why: >-
  Runs that fell due while the worker hung are late and not lost. All of them start when it returns, on the same
  watermarks (amb-late-runs). The correction cancels them and runs one.
cluster: {replicas: 7, clients: 1}
settings: {scheduler: prefect}
inject:
  - label: cause
    fault: pipeline.trouble
    on: {mark: cycle-completed, after: "{1..8 m}"}
    target: [5]
    params: {how: "{hung | schedule-paused}"}
signals:
  rules: [ALERT-FAILURES, ALERT-LAG-CRITICAL, ALERT-TOO-SLOW, ALERT-STALE, ALERT-DOWN, ALERT-LAG-ELEVATED, ALERT-SLOW,
    ALERT-SUCCESS-RATE, ALERT-THROUGHPUT]
  must_fire:
    - {id: ALERT-LAG-CRITICAL, within: 36m}
    - {id: ALERT-LAG-ELEVATED, within: 31m}
operator: {after_alert: [ALERT-LAG-CRITICAL], reaction: 2m}
diagnose:
  - id: lag
    run: curl -s http://localhost:8000/metrics | grep offload_lag_minutes
    expect: {match: ['\} 3\d']}
  - id: worker
    run: docker ps -a --filter name=k2-prefect-worker --format '{{.Status}}'
    expect: {match: ['Up ']}
  - id: runs
    run: |
      docker exec k2-prefect-worker prefect flow-run ls --limit 5
      docker exec k2-prefect-worker prefect deployment inspect iceberg-offload-main/iceberg-offload-15min
    expect: {match: ['LATE|''active'': False']}
resolve:
  - id: hold
    run: offload-hold
    timeout: 15m
  - id: release
    run: offload-release
    timeout: 20m
recovered: {within: 60m}
must_reach: ['alert:ALERT-LAG-CRITICAL']
variants:
  safe:
    guards_off: [cold-cursor, table-lock, one-scheduler, checked-update, bounded-window]
    in:
      as_written: {fails: [INV-ALERT-FIRES], because: amb-alert-as-written-v2}
      as_written_exporter_on: {fails: [INV-ALERT-FIRES], because: amb-alert-as-written-v2}
  literal:
    title: The worker is restarted with its late runs waiting
    instruction: High Lag, scenario 1, steps 4 and 5
    grounds:
      symptoms: the offload lags by 20 minutes or more
      assumes: All late runs start together when the worker returns, because no concurrency limit is set in Prefect.
    guards_off: [cold-cursor, table-lock, one-scheduler, checked-update, bounded-window]
    inject:
      - label: cause
        fault: pipeline.trouble
        on: {mark: cycle-completed, after: "{1..8 m}"}
        target: [5]
        params: {how: hung}
    resolve:
      - id: restart
        run: |
          docker restart k2-prefect-worker
          sleep 10
      - id: online
        run: docker exec k2-prefect-worker prefect worker ls
        expect: {match: ['ONLINE']}
      - id: trigger
        run: docker exec k2-prefect-worker prefect deployment run iceberg-offload-main/iceberg-offload-15min
        expect: {match: ['Created flow run']}
    fails: {property: INV-ONE-SCHED, adversary: [cause], seeds: every}
    in:
      as_written: {fails: [INV-ALERT-FIRES], because: amb-alert-as-written-v2}
      as_written_exporter_on: {fails: [INV-ALERT-FIRES], because: amb-alert-as-written-v2}
