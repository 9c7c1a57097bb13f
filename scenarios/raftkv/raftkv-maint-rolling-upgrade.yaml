# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-maint-rolling-upgrade
system: raftkv
title: The nodes are upgraded one by one, each after the last has caught up
severity: P4
covers: [raftkv-maint-rolling-upgrade]
why: node2 loses its leader for some seconds after its start, and is "healthy" all that time.
cluster: {replicas: 3, clients: 2, heartbeat: 200ms}
deployment: {platform: systemd, releases: [v1.0.0, v1.0.0, v1.0.0]}
load: {think_min: 500ms, think_max: 1s, body_min: 16B, body_max: 32B}
inject:
  - {label: traffic, fault: load.write, on: {mark: ack, nth: 5}, target: all client, params: {thinkUs: 500ms}}
  - {label: partition, fault: net.partition, on: {mark: 'operator:node2', after: 500ms}, target: [1], for: 8s}
signals: {rules: [ServiceDown], must_fire: []}
operator: {start: 8s}
diagnose: []
resolve:
  - id: node2
    on: node2
    run: |
      sudo systemctl stop raftkv
      sudo cp /usr/local/bin/kvstore /usr/local/bin/kvstore.v1.0.0
      sudo cp kvstore-v1.1.0 /usr/local/bin/kvstore
      sudo systemctl start raftkv
      kv-wait node2
  - id: node3
    on: node3
    run: |
      sudo systemctl stop raftkv
      sudo cp /usr/local/bin/kvstore /usr/local/bin/kvstore.v1.0.0
      sudo cp kvstore-v1.1.0 /usr/local/bin/kvstore
      sudo systemctl start raftkv
      kv-wait node3
  - id: node1
    on: node1
    run: |
      sudo systemctl stop raftkv
      sudo cp /usr/local/bin/kvstore /usr/local/bin/kvstore.v1.0.0
      sudo cp kvstore-v1.1.0 /usr/local/bin/kvstore
      sudo systemctl start raftkv
      kv-wait node1
recovered: {within: 1m, release: v1.1.0}
must_reach: ['fault:net.partition', wal-replayed]
properties: [INV-MARGIN]
variants:
  safe:
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED], because: AMB-55}
      as_built_seekfix: {fails: [INV-RECOVERS], because: AMB-21 AMB-22 at the closing restart, pinned: 1}
  literal:
    title: With /health for a gate, node3 is stopped while node2 does not count (AMB-33)
    instruction: Rolling Upgrade, step 1
    grounds:
      symptoms: none
      assumes: The network cuts node2 off just after its restart.
    resolve:
      - id: node2
        on: node2
        run: |
          sudo systemctl stop raftkv
          sudo cp /usr/local/bin/kvstore /usr/local/bin/kvstore.v1.0.0
          sudo cp kvstore-v1.1.0 /usr/local/bin/kvstore
          sudo systemctl start raftkv
          sleep 5; curl http://node2:8080/health
      - id: node3
        on: node3
        run: |
          sudo systemctl stop raftkv
          sudo cp /usr/local/bin/kvstore /usr/local/bin/kvstore.v1.0.0
          sudo cp kvstore-v1.1.0 /usr/local/bin/kvstore
          sudo systemctl start raftkv
          sleep 5; curl http://node3:8080/health
      - id: node1
        on: node1
        run: |
          sudo systemctl stop raftkv
          sudo cp kvstore-v1.1.0 /usr/local/bin/kvstore
          sudo systemctl start raftkv
          sleep 5; curl http://node1:8080/health
    fails: {property: INV-MARGIN, adversary: [partition], seeds: every}
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED, INV-MARGIN], because: as in intended or AMB-55 AMB-21}
      as_built_seekfix: {fails: [INV-MARGIN, INV-STEP-AS-EXPECTED], because: as in intended or AMB-21}
