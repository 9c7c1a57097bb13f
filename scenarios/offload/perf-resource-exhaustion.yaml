# yaml-language-server: $schema=../scenario.schema.json
id: perf-resource-exhaustion
system: offload
title: Memory or cores run short, and the container is restarted or the competitor stopped
severity: P2
covers: [perf-resource-exhaustion]
why: >-
  A restart of Spark ends its jobs wherever they are. One that has committed its snapshot and not its watermark leaves a
  batch that the next cycle appends again (amb-commit-watermark-gap, amb-restart-kills-others). The operator's reaction
  is aimed at that gap; at other moments the restart does no harm. The correction lets the jobs end first.
cluster: {replicas: 7, clients: 1}
settings: {scheduler: systemd, cycleUsMax: 1m}
inject:
  - label: cause
    fault: pipeline.trouble
    on: {mark: cycle-completed, after: "{1..8 m}"}
    target: any engine
    params: {how: "{memory-tight | cores-taken}"}
signals:
  rules: [ALERT-FAILURES, ALERT-LAG-CRITICAL, ALERT-TOO-SLOW, ALERT-STALE, ALERT-DOWN, ALERT-LAG-ELEVATED, ALERT-SLOW,
    ALERT-SUCCESS-RATE, ALERT-THROUGHPUT]
  must_fire:
    - {id: ALERT-SLOW, within: 33m}
  may_fire: [ALERT-DOWN]
operator: {after_alert: [ALERT-SLOW], reaction: 45s}
diagnose:
  - id: durations
    run: grep Duration /tmp/iceberg-offload-scheduler.log | tail -5
    expect: {match: ['Duration: [3-5]\d\d\.']}
  - id: resources
    run: |
      docker stats --no-stream
      ps aux --sort=-%cpu | head -5
    expect: {match: [' (8[89]|9\d)\.\d\d%|backtest']}
resolve:
  - id: hold
    run: offload-hold
    timeout: 15m
  - id: relieve
    run: |
      docker stats --no-stream --format '{{.Name}} {{.MemPerc}}' | awk '$2 + 0 > 80 {print $1}' | xargs -r docker restart
      pkill -f backtest.py
      sleep 35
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
    title: Spark is restarted while a job is past its commit
    instruction: Performance, scenario 2, issue 2a
    grounds:
      symptoms: cycles take more than five minutes
      assumes: The operator's restart is timed to fall between a job's commit and its watermark.
    guards_off: [cold-cursor, table-lock, one-scheduler, checked-update, bounded-window]
    inject:
      - label: cause
        fault: pipeline.trouble
        on: {mark: cycle-completed, after: "{1..8 m}"}
        target: [2]
        params: {how: memory-tight}
    resolve:
      - id: relieve
        run: |
          docker restart k2-spark-iceberg
          sleep 30
    fails: {property: INV-NO-DUP, adversary: [cause], seeds: every}
    in:
      as_written: {fails: [INV-ALERT-FIRES], because: the rule reads a histogram as a gauge}
      as_written_exporter_on: {fails: [INV-ALERT-FIRES], because: the rule reads a histogram as a gauge}
