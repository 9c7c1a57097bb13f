# yaml-language-server: $schema=../scenario.schema.json
id: counter-mirror-down
system: counter
title: The mirror has crashed, and nothing is counted
severity: P1
covers: [counter-mirror-down]
why: >-
  A count is answered when both servers have it, so the counter stands while the mirror is down. Nothing starts the
  mirror but the operator, and it must come back with every count that it has answered.
cluster: {replicas: 2, clients: 2, restart: 'no'}
settings: {lingerUs: 5ms}
inject:
  - {label: crash, fault: process.crash, on: {mark: ack, nth: 100}, target: [1]}
signals:
  rules: [ALERT-COUNTER-STANDS]
  must_fire:
    - {id: ALERT-COUNTER-STANDS, within: 2m}
operator: {after_alert: [ALERT-COUNTER-STANDS], reaction: 20s}
diagnose:
  - id: is-it-running
    on: counter-1
    run: systemctl is-active counter
    expect: {code: 3}
resolve:
  - id: restart
    on: counter-1
    run: |
      systemctl restart counter
      sleep 5
      journalctl -u counter -n 5 --no-pager
    expect: {match: ['counting on from [1-9]']}
recovered: {within: 2m}
must_reach: ['fault:process.crash', counts-read-back]
variants:
  safe: {}
