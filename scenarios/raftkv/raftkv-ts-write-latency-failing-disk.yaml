# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-ts-write-latency-failing-disk
system: raftkv
title: >-
  A node with a failing disk is replaced: first the new one joins, then the old one leaves
severity: P3
covers: [raftkv-ts-write-latency-failing-disk]
why: node3 stands far away, so commits wait for the disk of node2.
cluster: {replicas: 3, clients: 1, heartbeat: 4s, election_timeout: 20s, spares: 1, restart_delay: 5s}
disk: {fsync_min: 1ms, fsync_mean: 1100us}
per_host: {2: {network: {latency_min: 60ms, latency_mean: 62ms}}}
settings: {segmentBytes: 256B}
load: {think_min: 5s, think_max: 7s, body_min: 16B, body_max: 32B, reads: 0%, retry: 2s}
inject:
  - {label: slow-disk, fault: disk.slow, on: {mark: ack, nth: 10}, target: [1], params: {factorPermille: 120000}}
  - {label: rot, fault: disk.bit-rot, on: {mark: ack, nth: 3}, target: [1], params: {zone: wal}}
  - label: snapshot
    fault: operator.mistake
    on: {mark: ack, nth: 6}
    target: [1]
    params:
      script: curl -fsS -X POST localhost:8080/admin/snapshot
  - {label: sectors, fault: disk.latent-error, on: {mark: ack, nth: 16}, target: [1], params: {zone: raft-snapshots}}
signals:
  rules: [HighWriteLatencyMended]
  must_fire: [{id: HighWriteLatencyMended, within: 9m}]
  blind_in: [as_built, as_built_seekfix]
operator: {after_alert: [HighWriteLatencyMended], reaction: 10s, start: 150s}
diagnose:
  - id: smart
    on: node2
    run: sudo smartctl -a /dev/sda
    expect: {match: ['Integrity Errors: +[1-9]']}
resolve:
  - id: add-node4
    on: node4
    run: |
      sudo cp kvstore /usr/local/bin/
      sudo mkdir -p /var/lib/raftkv
      cat <<EOF | sudo tee /etc/raftkv/config.yaml
      raft:
        enabled: true
        node_id: "node4"
        raft_addr: "node4:7000"
        join_addr: "http://node1:8080"
      EOF
      sudo systemctl start raftkv
      kv-wait node4
  - id: remove
    run: |
      set -e
      curl -fsS $(kv-leader):8080/cluster/remove -d '{"node_id": "node2"}'
      ssh node2 systemctl disable --now raftkv
recovered: {within: 5m}
must_reach: ['fault:disk.latent-error', membership-committed]
properties: [INV-WRITE-LATENCY, INV-MARGIN]
variants:
  safe:
    follows: correction
    in:
      as_built: {fails: [INV-RECOVERS], because: AMB-55 at the closing restart}
      as_built_seekfix: {fails: [INV-RECOVERS], because: AMB-21 AMB-22 at the closing restart, pinned: 1}
