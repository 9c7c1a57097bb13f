# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-tune-resource-limits
system: raftkv
title: The memory limit is set to more than twice the data, and that of files above the connections
severity: P2
covers: [raftkv-tune-resource-limits]
why: A snapshot copies all keys, on every node at the same write. Ten keys stand for 2.2 GiB.
cluster: {replicas: 3, clients: 2, heartbeat: 200ms, restart_delay: 5s}
settings: {snapshotCopyUs: 0, keyCount: 10, keyPattern: cyclic, keyBytes: 225MiB, snapshotEvery: 25}
load: {think_min: 500ms, think_max: 1s, body_min: 16B, body_max: 32B, reads: 0%}
inject:
  - label: tight
    fault: operator.mistake
    on: {mark: ack, nth: 10}
    target: all-replicas
    params:
      script: |
        printf '%s\n' MemoryLimit=3G >> /etc/systemd/system/raftkv.service
        systemctl daemon-reload
  - {label: idle, fault: load.idle-connections, on: {mark: 'operator:start', after: 14s}, target: all-replicas, params: {count: 70000}}
signals: {rules: [ServiceDown], must_fire: []}
operator: {start: 20s}
diagnose:
  - id: killed
    on: node1
    run: systemctl status raftkv
    expect: {code: 3, match: [oom-kill]}
resolve:
  - id: limits
    run: |
      for node in node1 node2 node3; do
        printf '%s\n' MemoryLimit=6G MemoryHigh=5G CPUQuota=200% LimitNOFILE=131072 LimitNPROC=4096 |
          ssh $node "cat >> /etc/systemd/system/raftkv.service; systemctl daemon-reload"
      done
  - id: start
    run: |
      for node in node1 node2 node3; do ssh $node systemctl restart raftkv; done
      sleep 15
recovered: {within: 1m}
must_reach: ['fault:operator.mistake', store-snapshot-begun]
variants:
  safe:
    in:
      as_built: {fails: [INV-RECOVERS], because: AMB-22 AMB-55}
      as_built_seekfix: {fails: [INV-RECOVERS], because: AMB-22}
  literal:
    title: 4G holds the data and not its copy (AMB-49)
    instruction: Resource Limits
    grounds:
      symptoms: none
      assumes: The data takes 2.2 GiB, which is too much for the example's limit of 4G.
    resolve:
      - id: limits
        run: |
          for node in node1 node2 node3; do
            printf '%s\n' MemoryLimit=4G MemoryHigh=3G CPUQuota=200% LimitNOFILE=65536 LimitNPROC=4096 |
              ssh $node "cat >> /etc/systemd/system/raftkv.service; systemctl daemon-reload"
          done
      - id: start
        run: |
          for node in node1 node2 node3; do ssh $node systemctl restart raftkv; done
          sleep 15
    fails: {property: INV-RECOVERS, adversary: [tight], seeds: every}
    in:
      as_built: {fails: [INV-RECOVERS], because: as in intended}
      as_built_seekfix: {fails: [INV-RECOVERS], because: as in intended}
