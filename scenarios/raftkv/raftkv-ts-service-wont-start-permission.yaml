# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-ts-service-wont-start-permission
system: raftkv
title: Data directory and configuration are given back to the user of the service
severity: P2
covers: [raftkv-ts-service-wont-start-permission]
why: The runbook looks at both and repairs one.
cluster: {replicas: 1, clients: 2}
load: {think_min: 4s, think_max: 6s, body_min: 16B, body_max: 32B}
inject:
  - label: as-root
    fault: operator.mistake
    on: {mark: ack, nth: 10}
    target: [0]
    params:
      script: |
        chown -R root:root /var/lib/raftkv
        chmod 600 /etc/raftkv/config.yaml
        systemctl restart raftkv
signals:
  rules: [ServiceDown]
  must_fire: [{id: ServiceDown, within: 170s}]
operator: {after_alert: [ServiceDown], reaction: 10s}
diagnose:
  - id: logs
    on: node1
    run: sudo journalctl -u raftkv -n 100 --no-pager
    expect: {match: [permission denied]}
  - id: owners
    on: node1
    run: ls -la /var/lib/raftkv /etc/raftkv/config.yaml
    expect: {match: ['root.*wal', '-rw------- .*config']}
resolve:
  - id: chown
    on: node1
    run: sudo chown -R raftkv:raftkv /var/lib/raftkv /etc/raftkv/config.yaml
  - id: start
    on: node1
    run: sudo systemctl start raftkv
recovered: {within: 1m}
must_reach: ['fault:operator.mistake', wal-replayed]
variants:
  safe:
    in:
      as_built: passes
      as_built_seekfix: passes
  literal:
    title: The configuration stays unreadable (AMB-53)
    instruction: Service Won't Start, cause 2
    grounds:
      symptoms: the service does not start
      checks: [{step: logs}]
      assumes: The configuration file is unreadable too, and the operator who has just listed it does not fix it.
    resolve:
      - id: chown
        on: node1
        run: sudo chown -R raftkv:raftkv /var/lib/raftkv
      - id: start
        on: node1
        run: sudo systemctl start raftkv
    fails: {property: INV-RECOVERS, adversary: [as-root], seeds: every}
    in:
      as_built: {fails: [INV-RECOVERS], because: as in intended}
      as_built_seekfix: {fails: [INV-RECOVERS], because: as in intended}
