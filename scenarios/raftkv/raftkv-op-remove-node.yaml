# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-op-remove-node
system: raftkv
title: node3 is removed at the node that leads, disabled, and only then emptied
severity: P4
covers: [raftkv-op-remove-node]
why: >-
  The runbook says "from leader", but its command always goes to node1, and it does not look up the leader. A follower
  answers with a redirect, and curl calls that a success. The two that remain bear no failure.
cluster: {replicas: 3, clients: 2, heartbeat: 200ms}
settings: {voters: 2}
load: {think_min: 500ms, think_max: 1s, body_min: 16B, body_max: 32B}
inject:
  - {label: failover, fault: net.partition, on: {mark: ack, nth: 6}, target: [0], for: 8s}
signals: {rules: [ServiceDown], must_fire: []}
operator: {start: 16s}
diagnose: []
resolve:
  - id: remove
    run: |
      curl -fsS $(kv-leader):8080/cluster/remove -d '{"node_id": "node3"}'
  - id: disable
    run: ssh node3 systemctl disable --now raftkv
  - id: verify
    run: kv-leader && kv-wait node1 node2 && curl -s node{1,2}:8080/cluster/nodes
    expect: {no_match: [node3]}
  - id: clean-up
    run: |
      ssh node3 rm -rf /var/lib/raftkv
      post-update --channel operations two voters are left, and both are needed
recovered: {within: 40s}
must_reach: ['fault:net.partition', lease-expired]
variants:
  safe:
    in:
      as_built: {fails: [INV-RECOVERS], because: AMB-55 at the closing restart}
      as_built_seekfix: {fails: [INV-RECOVERS], because: AMB-21 AMB-22 at the closing restart, pinned: 1}
  literal:
    title: node1 does not lead, so a voter is stopped and emptied (AMB-25, AMB-28)
    instruction: Remove Node from Cluster
    grounds:
      symptoms: none
      departs: >-
        The runbook says to send the removal to the leader and to verify it. The operator sends it to a follower, and ignores
        the verification.
    resolve:
      - id: remove
        run: |
          curl -X POST http://node1:8080/cluster/remove -H "Content-Type: application/json" -d '{"node_id": "node3"}'
          ssh node3 "sudo systemctl stop raftkv"
          curl http://node1:8080/cluster/nodes
          ssh node3 "sudo rm -rf /var/lib/raftkv"
      # This check is ours. It passes after a removal that worked, and also if nothing was done.
      - id: voters-run
        run: |
          set -e
          for node in $(curl -s $(kv-leader):8080/cluster/nodes | jq -r '.nodes[].id'); do curl -fsS $node:8080/health; done
    fails: {property: INV-STEP-AS-EXPECTED, adversary: [failover], seeds: every}
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED], because: as in intended}
      as_built_seekfix: {fails: [INV-STEP-AS-EXPECTED], because: as in intended}
