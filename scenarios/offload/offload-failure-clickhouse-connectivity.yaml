# yaml-language-server: $schema=../scenario.schema.json
id: offload-failure-clickhouse-connectivity
system: offload
title: ClickHouse is stopped, crashed, out of memory or off the network, and is brought back
severity: P1
covers: [offload-failure-clickhouse-connectivity]
why: >-
  A container that is connected by hand has its own name and not the alias by which the job calls it (amb-network-name).
  So even where the network has the runbook's name, its ping succeeds and every job fails. The correction gives the
  alias and tests that.
cluster: {replicas: 7, clients: 1}
settings: {scheduler: prefect, network: k2-network}
inject:
  - label: cause
    fault: pipeline.trouble
    on: {mark: cycle-completed, after: "{1..8 m}"}
    target: [0]
    params: {how: "{stopped | crashed | memory-full | detached}"}
signals:
  rules: [ALERT-FAILURES, ALERT-LAG-CRITICAL, ALERT-TOO-SLOW, ALERT-STALE, ALERT-DOWN, ALERT-LAG-ELEVATED, ALERT-SLOW,
    ALERT-SUCCESS-RATE, ALERT-THROUGHPUT]
  must_fire:
    - {id: ALERT-FAILURES, within: 22m}
  may_fire: [ALERT-SLOW, ALERT-TOO-SLOW, ALERT-SUCCESS-RATE, ALERT-LAG-ELEVATED, ALERT-LAG-CRITICAL]
operator: {after_alert: [ALERT-FAILURES], reaction: 2m}
diagnose:
  - id: worker-log
    run: docker logs k2-prefect-worker --tail=50
    expect: {match: ['UnknownHostException|Memory limit']}
  - id: containers
    run: |
      docker ps -a
      docker stats --no-stream
    expect: {match: ['k2-clickhouse']}
resolve:
  - id: bring-back
    run: |
      if ! docker ps | grep k2-clickhouse; then docker start k2-clickhouse
      elif ! docker exec k2-clickhouse clickhouse-client -q "SELECT 1"; then docker restart k2-clickhouse
      else docker network connect --alias clickhouse k2-network k2-clickhouse
      fi
      sleep 15
      docker exec k2-spark-iceberg curl -s http://clickhouse:8123/ping
    expect: {match: ['Ok\.']}
recovered: {within: 30m}
must_reach: [job-failed]
variants:
  safe:
    guards_off: [cold-cursor, table-lock, one-scheduler, checked-update, bounded-window]
    in:
      as_written: {fails: [INV-ALERT-FIRES], because: amb-alert-as-written-v2}
      as_written_exporter_on:
        {fails: [INV-ALERT-FIRES, INV-NO-FALSE-ALERT], because: amb-alert-consecutive or amb-alert-as-written-v2}
  literal:
    title: ClickHouse is connected again without its alias
    instruction: Offload Failure, scenario 2, issue 4c
    grounds:
      symptoms: offloads fail
      assumes: The network has the runbook's name, and the job calls ClickHouse by an alias that a manual connect loses.
    guards_off: [cold-cursor, table-lock, one-scheduler, checked-update, bounded-window]
    inject:
      - label: cause
        fault: pipeline.trouble
        on: {mark: cycle-completed, after: "{1..8 m}"}
        target: [0]
        params: {how: detached}
    resolve:
      - id: bring-back
        run: |
          if ! docker ps | grep k2-clickhouse; then docker start k2-clickhouse
          elif ! docker exec k2-clickhouse clickhouse-client -q "SELECT 1"; then docker restart k2-clickhouse
          else docker network connect k2-network k2-clickhouse
          fi
          sleep 15
          docker exec k2-spark-iceberg curl -s http://k2-clickhouse:8123/ping
        expect: {match: ['Ok\.']}
    fails: {property: INV-RECOVERS, adversary: [cause], seeds: every}
    in:
      as_written: {fails: [INV-ALERT-FIRES], because: amb-alert-as-written-v2}
      as_written_exporter_on:
        {fails: [INV-ALERT-FIRES, INV-RECOVERS], because: amb-alert-consecutive or the literal steps}
