# yaml-language-server: $schema=../scenario.schema.json
id: offload-failure-timeout
system: offload
title: A table takes longer than ten minutes, and the timeout is raised
severity: P1
covers: [offload-failure-timeout]
why: >-
  The timeout ends the client of docker exec and not the job. Thirty seconds later the retry takes the same window,
  before any alert has fired (amb-timeout-orphan). No step can prevent that: the correction is a lock for each table and
  a limit of one flow run.
cluster: {replicas: 7, clients: 1}
settings: {scheduler: prefect}
inject:
  - label: slow-read
    fault: clickhouse.full-scan
    on: {mark: cycle-completed, after: "{1..8 m}"}
    target: [0]
    params: {scanUs: "{680..740 s}"}
signals:
  rules: [ALERT-FAILURES, ALERT-LAG-CRITICAL, ALERT-TOO-SLOW, ALERT-STALE, ALERT-DOWN, ALERT-LAG-ELEVATED, ALERT-SLOW,
    ALERT-SUCCESS-RATE, ALERT-THROUGHPUT]
  must_fire:
    - {id: ALERT-FAILURES, within: 32m}
    - {id: ALERT-LAG-CRITICAL, within: 36m}
  may_fire: [ALERT-SLOW, ALERT-TOO-SLOW, ALERT-SUCCESS-RATE, ALERT-LAG-ELEVATED, ALERT-DOWN, ALERT-THROUGHPUT]
operator: {after_alert: [ALERT-FAILURES], reaction: 5m}
diagnose:
  - id: worker-log
    run: docker logs k2-prefect-worker --tail=50
    expect: {match: ['Offload timeout']}
  - id: queries
    run: |
      docker exec k2-clickhouse clickhouse-client -q \
        "SELECT query, elapsed FROM system.processes WHERE query LIKE '%bronze_trades%' ORDER BY elapsed DESC"
    expect: {match: ['bronze_trades_binance']}
  - id: jobs
    run: docker exec k2-spark-iceberg ps aux | grep python3
    expect: {match: ['offload_generic']}
resolve:
  - id: hold
    run: offload-hold
    timeout: 15m
  - id: raise-timeout
    run: sed -i 's/^TIMEOUT_SECONDS = 600/TIMEOUT_SECONDS = 1200/' /opt/k2/offload/flows/iceberg_offload_flow.py
  - id: release
    run: offload-release
    timeout: 20m
recovered: {within: 30m}
must_reach: [job-timed-out, job-locked-out]
variants:
  safe:
    guards_off: [cold-cursor, checked-update, bounded-window]
    in:
      as_written: {fails: [INV-ALERT-FIRES], because: amb-alert-as-written-v2}
      as_written_exporter_on: {fails: [INV-ALERT-FIRES], because: amb-alert-consecutive}
  literal:
    title: The retry starts beside the job that has timed out
    instruction: Offload Failure, scenario 5, option A
    grounds:
      symptoms: offloads fail
      assumes: A read takes just longer than the timeout. The second job starts before the operator takes any step.
    guards_off: [cold-cursor, table-lock, one-scheduler, checked-update, bounded-window]
    resolve:
      - id: raise-timeout
        run: sed -i 's/^TIMEOUT_SECONDS = 600/TIMEOUT_SECONDS = 1200/' /opt/k2/offload/flows/iceberg_offload_flow.py
      - id: restart
        run: |
          docker restart k2-prefect-worker
          sleep 10
    fails: {property: INV-ONE-JOB, adversary: [slow-read], seeds: every}
    in:
      as_written: {fails: [INV-ONE-JOB], because: amb-timeout-orphan}
      as_written_exporter_on: {fails: [INV-ONE-JOB], because: amb-timeout-orphan}
