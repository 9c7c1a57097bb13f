# yaml-language-server: $schema=../scenario.schema.json
id: perf-network-issues
system: offload
title: The bridge is slow, and the containers are reconnected or the talker stopped
severity: P2
covers: [perf-network-issues]
why: >-
  The runbook's network k2-network does not exist: Compose has named it k2_k2-net (amb-network-name). The correction
  uses that name, gives the aliases back, and cuts no connection of a running job.
cluster: {replicas: 7, clients: 1}
settings: {scheduler: systemd, cycleUsMax: 1m, rowsPerHour: 4000000}
inject:
  - label: cause
    fault: pipeline.trouble
    on: {mark: cycle-completed, after: "{1..8 m}"}
    target: any engine
    params: {how: "{bad-endpoint | bridge-busy}"}
signals:
  rules: [ALERT-FAILURES, ALERT-LAG-CRITICAL, ALERT-TOO-SLOW, ALERT-STALE, ALERT-DOWN, ALERT-LAG-ELEVATED, ALERT-SLOW,
    ALERT-SUCCESS-RATE, ALERT-THROUGHPUT]
  must_fire:
    - {id: ALERT-SLOW, within: 34m}
  may_fire: [ALERT-DOWN, ALERT-THROUGHPUT, ALERT-LAG-ELEVATED]
operator: {after_alert: [ALERT-SLOW], reaction: 2m}
diagnose:
  - id: durations
    run: grep Duration /tmp/iceberg-offload-scheduler.log | tail -5
    expect: {match: ['Duration: [3-5]\d\d\.']}
  - id: ping
    run: docker exec k2-spark-iceberg ping -c 5 k2-clickhouse | tail -2
    expect: {match: ['= [45]\d\d\.']}
resolve:
  - id: hold
    run: offload-hold
    timeout: 15m
  - id: mend-network
    run: |
      pkill rsync || for service in spark-iceberg clickhouse; do
        docker network disconnect k2_k2-net k2-$service
        docker network connect --alias $service k2_k2-net k2-$service
      done
      docker exec k2-spark-iceberg ping -c 5 clickhouse | tail -2
    expect: {match: ['= [01]\.']}
  - id: release
    run: offload-release
    timeout: 20m
recovered: {within: 30m}
must_reach: ['alert:ALERT-SLOW']
variants:
  safe:
    guards_off: [cold-cursor, table-lock, one-scheduler, checked-update, bounded-window]
    in:
      as_written: {fails: [INV-ALERT-FIRES], because: the rule reads a histogram as a gauge}
      as_written_exporter_on: {fails: [INV-ALERT-FIRES], because: the rule reads a histogram as a gauge}
  literal:
    title: The containers are reconnected to k2-network
    instruction: Performance, scenario 3, issue 3a
    grounds:
      symptoms: cycles take more than five minutes
      assumes: >-
        The network has the name that Compose derives from the project, and the operator does not adapt the runbook's name.
    guards_off: [cold-cursor, table-lock, one-scheduler, checked-update, bounded-window]
    inject:
      - label: cause
        fault: pipeline.trouble
        on: {mark: cycle-completed, after: "{1..8 m}"}
        target: any engine
        params: {how: bad-endpoint}
    resolve:
      - id: mend-network
        run: |
          docker network disconnect k2-network k2-spark-iceberg
          docker network disconnect k2-network k2-clickhouse
          sleep 2
          docker network connect k2-network k2-spark-iceberg
          docker network connect k2-network k2-clickhouse
    fails: {property: INV-STEP-AS-EXPECTED, adversary: [cause], seeds: every}
    in:
      as_written: {fails: [INV-ALERT-FIRES], because: the rule reads a histogram as a gauge}
      as_written_exporter_on: {fails: [INV-ALERT-FIRES], because: the rule reads a histogram as a gauge}
