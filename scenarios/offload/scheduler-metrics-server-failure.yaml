# yaml-language-server: $schema=../scenario.schema.json
id: scheduler-metrics-server-failure
system: offload
title: The metrics are gone while the offload works, and are brought back
severity: P1
covers: [scheduler-metrics-server-failure]
why: >-
  The scheduler takes a port that is in use for its own exporter and starts without one (amb-port-in-use-is-success).
  The correction frees the port, or installs the module, and then restarts between two cycles.
cluster: {replicas: 7, clients: 1}
settings: {scheduler: systemd}
inject:
  - label: cause
    fault: pipeline.trouble
    on: {mark: cycle-completed, after: "{1..8 m}"}
    target: [6]
    params: {how: "{port-taken | no-metrics-module | exporter-dead}"}
signals:
  rules: [ALERT-FAILURES, ALERT-LAG-CRITICAL, ALERT-TOO-SLOW, ALERT-STALE, ALERT-DOWN, ALERT-LAG-ELEVATED, ALERT-SLOW,
    ALERT-SUCCESS-RATE, ALERT-THROUGHPUT]
  must_fire:
    - {id: ALERT-DOWN, within: 3m}
operator: {after_alert: [ALERT-DOWN], reaction: 1m}
diagnose:
  - id: metrics
    run: curl -s -o /dev/null -w '%{http_code}' http://localhost:8000/metrics || true
    expect: {match: ['000|404']}
  - id: data-flows
    run: systemctl is-active iceberg-offload-scheduler && tail -1 /tmp/iceberg-offload-scheduler.log
    expect: {match: ['CYCLE COMPLETED']}
resolve:
  - id: hold
    run: offload-hold
    timeout: 15m
  - id: remove-cause
    run: |
      lsof -t -i :8000 | xargs -r kill
      pip install prometheus-client
  - id: release
    run: offload-release
    timeout: 20m
  - id: verify
    run: |
      sleep 15
      curl -s http://localhost:8000/metrics | grep offload_info
    not_load_bearing: it only looks
recovered: {within: 10m}
must_reach: ['alert:ALERT-DOWN']
variants:
  safe:
    follows: correction
    guards_off: [cold-cursor, table-lock, one-scheduler, checked-update, bounded-window]
    in:
      as_written: {fails: [INV-ALERT-FIRES], because: amb-alert-scheduler-delay}
      as_written_exporter_on: {fails: [INV-ALERT-FIRES], because: amb-alert-scheduler-delay}
