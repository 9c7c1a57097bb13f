# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-ts-service-wont-start-invalid-config
system: raftkv
title: A wrong value, which the journal names, is corrected
severity: P2
covers: [raftkv-ts-service-wont-start-invalid-config]
why: It is good YAML.
cluster: {replicas: 1, clients: 2}
load: {think_min: 4s, think_max: 6s, body_min: 16B, body_max: 32B}
inject:
  - label: zero
    fault: operator.mistake
    on: {mark: ack, nth: 10}
    target: [0]
    params:
      script: |
        sed -i 's|^  snapshot_every:.*|  snapshot_every: 0|' /etc/raftkv/config.yaml
        systemctl restart raftkv
signals:
  rules: [ServiceDown]
  must_fire: [{id: ServiceDown, within: 170s}]
operator: {after_alert: [ServiceDown], reaction: 10s}
diagnose:
  - id: status
    on: node1
    run: sudo systemctl status raftkv
    expect: {code: 3, match: [failed]}
resolve:
  - id: logs
    on: node1
    run: sudo journalctl -u raftkv -n 100 --no-pager
    expect: {match: [snapshot_every must be positive]}
  - id: correct
    on: node1
    run: |
      sed -i 's|^  snapshot_every:.*|  snapshot_every: 10000|' /etc/raftkv/config.yaml
  - id: start
    on: node1
    run: sudo systemctl start raftkv
recovered: {within: 1m}
must_reach: ['fault:operator.mistake', wal-replayed]
variants:
  safe:
    follows: correction
    in:
      as_built: passes
      as_built_seekfix: passes
