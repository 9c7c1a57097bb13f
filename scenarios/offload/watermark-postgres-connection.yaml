# yaml-language-server: $schema=../scenario.schema.json
id: watermark-postgres-connection
system: offload
title: PostgreSQL is down, full or off the network, and is brought back
severity: P1
covers: [watermark-postgres-connection]
why: >-
  The runbook ends sessions that are idle, and leaves those that are idle in a transaction with their slots
  (amb-kill-idle). Prefect shares the database, so runs may be late when it returns: the correction stops the worker
  first. The clock starts at the stale watermark, which is this runbook's alert.
cluster: {replicas: 7, clients: 1}
settings: {scheduler: prefect}
inject:
  - label: cause
    fault: pipeline.trouble
    on: {mark: cycle-completed, after: "{1..8 m}"}
    target: [1]
    params: {how: "{crashed | idle-sessions | open-transactions | detached}"}
signals:
  rules: [ALERT-FAILURES, ALERT-LAG-CRITICAL, ALERT-TOO-SLOW, ALERT-STALE, ALERT-DOWN, ALERT-LAG-ELEVATED, ALERT-SLOW,
    ALERT-SUCCESS-RATE, ALERT-THROUGHPUT]
  must_fire:
    - {id: ALERT-STALE, within: 67m}
  may_fire: [ALERT-SLOW, ALERT-TOO-SLOW, ALERT-SUCCESS-RATE, ALERT-LAG-ELEVATED, ALERT-LAG-CRITICAL, ALERT-FAILURES]
operator: {after_alert: [ALERT-STALE], reaction: 1m}
diagnose:
  - id: age
    run: curl -sG http://localhost:9090/api/v1/query --data-urlencode 'query=time() - watermark_timestamp_seconds > 3600'
    expect: {match: ['bronze_trades_binance']}
  - id: worker-log
    run: docker logs k2-prefect-worker --tail=50
    expect: {match: ['connection slots|too many clients|Failed to get flow runs']}
resolve:
  - id: stop-worker
    run: docker stop k2-prefect-worker
  - id: bring-back
    run: |
      docker start k2-prefect-db
      sleep 5
      docker network inspect k2_k2-net | grep k2-prefect-db ||
        docker network connect --alias prefect-db k2_k2-net k2-prefect-db
      docker exec k2-prefect-db psql -U prefect -d prefect -c \
        "SELECT count(*) FROM (SELECT pg_terminate_backend(pid) FROM pg_stat_activity
         WHERE datname = 'prefect' AND state LIKE 'idle%' AND state_change < NOW() - INTERVAL '10 minutes') AS ended"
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
    title: Only idle sessions are ended
    instruction: Watermark Recovery, scenario 2, issue 2b
    grounds:
      symptoms: the watermark is stale
      assumes: The leaked sessions are idle in a transaction, and the operator who has listed them ends only the idle ones.
    guards_off: [cold-cursor, table-lock, one-scheduler, checked-update, bounded-window]
    inject:
      - label: cause
        fault: pipeline.trouble
        on: {mark: cycle-completed, after: "{1..8 m}"}
        target: [1]
        params: {how: open-transactions}
    resolve:
      - id: sessions
        run: |
          docker exec k2-prefect-db psql -U prefect -d prefect -c \
            "SELECT COUNT(*), state FROM pg_stat_activity GROUP BY state"
        expect: {match: ['9\d \| idle in transaction']}
      - id: bring-back
        run: |
          docker exec k2-prefect-db psql -U prefect -d prefect -c \
            "SELECT count(*) FROM (SELECT pg_terminate_backend(pid) FROM pg_stat_activity
             WHERE datname = 'prefect' AND state = 'idle' AND state_change < NOW() - INTERVAL '10 minutes') AS ended"
      - id: restart
        run: |
          docker restart k2-prefect-worker
          sleep 10
      - id: trigger
        run: docker exec k2-prefect-worker prefect deployment run iceberg-offload-main/iceberg-offload-15min
        expect: {match: ['Created flow run']}
    fails: {property: INV-RECOVERS, adversary: [cause], seeds: every}
    in:
      as_written: {fails: [INV-ALERT-FIRES], because: amb-alert-as-written-v2}
      as_written_exporter_on: {fails: [INV-ALERT-FIRES], because: amb-alert-as-written-v2}
