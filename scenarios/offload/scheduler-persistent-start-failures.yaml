# yaml-language-server: $schema=../scenario.schema.json
id: scheduler-persistent-start-failures
system: offload
title: The scheduler fails at every start, until the cause is removed
severity: P1
covers: [scheduler-persistent-start-failures]
why: >-
  Run in a terminal to see whether it starts, the program is a whole scheduler. Nothing keeps the unit from starting
  while it is still open, and no metric shows the second one (amb-two-schedulers). The correction tries the repair with
  the unit.
cluster: {replicas: 7, clients: 1, restart: on-failure, restart_delay: 100ms}
settings: {scheduler: systemd}
inject:
  - label: cause
    fault: pipeline.trouble
    on: {mark: cycle-completed, after: "{1..8 m}"}
    target: [6]
    params: {how: "{no-psycopg2 | log-read-only | no-environment}"}
signals:
  rules: [ALERT-FAILURES, ALERT-LAG-CRITICAL, ALERT-TOO-SLOW, ALERT-STALE, ALERT-DOWN, ALERT-LAG-ELEVATED, ALERT-SLOW,
    ALERT-SUCCESS-RATE, ALERT-THROUGHPUT]
  must_fire:
    - {id: ALERT-DOWN, within: 3m}
operator: {after_alert: [ALERT-DOWN], reaction: 1m}
diagnose:
  - id: status
    run: systemctl status iceberg-offload-scheduler
    expect: {code: 3, match: ['Active: failed', 'repeated too quickly']}
  - id: journal
    run: journalctl -u iceberg-offload-scheduler -n 50
    expect: {match: ['Traceback']}
resolve:
  - id: remove-cause
    run: |
      case $(python3 /opt/k2/offload/scheduler.py 2>&1) in
        *psycopg2*) pip install psycopg2-binary ;;
        *PermissionError*) chmod u+w /tmp/iceberg-offload-scheduler.log ;;
        *KeyError*) echo PREFECT_DB_HOST=prefect-db >> /opt/k2/offload/.env ;;
      esac
  - id: start
    run: sudo systemctl start iceberg-offload-scheduler
recovered: {within: 10m}
must_reach: [start-limit-hit]
variants:
  safe:
    follows: correction
    guards_off: [cold-cursor, table-lock, one-scheduler, checked-update, bounded-window]
    in:
      as_written: {fails: [INV-ALERT-FIRES], because: amb-alert-scheduler-delay}
      as_written_exporter_on: {fails: [INV-ALERT-FIRES], because: amb-alert-scheduler-delay}
