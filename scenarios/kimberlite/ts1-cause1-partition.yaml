# yaml-language-server: $schema=../scenario.schema.json
id: ts1-cause1-partition
system: kimberlite
title: No leader because the nodes do not reach each other on the cluster port
severity: P0
covers: [ts1-cause1-partition]
why: >-
  Every node runs and answers its status page at the operator's desk, and yet nobody leads, because the links between the
  nodes are cut. The text tests the cluster port from one node to two others, which is two of the six directed links
  (AMB-NC-ONE-WAY); the smallest correction is the full mesh, run on the nodes and not at the desk. Views differ
  meanwhile, which is no reason to touch a node (AMB-VIEWS-EQUAL). The port is the one that the server listens on, 7001
  (AMB-PORT-7001). The text's second fix, opening the port in the firewall, is not rehearsed on its own: a firewall that drops
  these packets is, for every node and for every check here, the same as a cut link, and both end by the hand of
  network operations. Healed, the nodes elect by themselves, keep what was acknowledged and answer the clients that retried.
cluster: { replicas: 3, clients: 3, naming: node, restart: "no" }
load: { think_min: 100ms, think_max: 400ms }
prepare:
  - { id: warm-up, run: sleep 20 }
inject:
  - label: cut
    fault: net.partition
    on: { mark: prepared, after: "{1..20 s}" }
    target: [0, 1, 2]
    params: { shape: isolate-each }
signals:
  rules:
    - ALERT-NO-LEADER
    - ALERT-NO-LEADER-MENDED
    - ALERT-QUORUM-LOST
    - ALERT-ALL-DOWN-MENDED
    - ALERT-ASSERTION-MENDED
    - ALERT-CHECKSUM
    - ALERT-CLOCK-OFFSET
    - ALERT-DISK-P1
  # Nodes count from 1 here, so a leader gauge of 0 means what the rule thinks (AMB-LEADER-ZERO).
  must_fire:
    - { id: ALERT-NO-LEADER, within: 75s }
  may_fire: [ALERT-NO-LEADER-MENDED, ALERT-QUORUM-LOST]
operator: { after_alert: [ALERT-NO-LEADER], reaction: 20s }
diagnose:
  - id: status-pages
    run: |
      for node in node1 node2 node3; do
          curl -s http://$node:9090/status
      done
    expect:
      {
        match: ['"node_id": 1[\s\S]*"node_id": 2[\s\S]*"node_id": 3'],
        no_match: ['"is_leader": true', '"status": "recovering"'],
      }
  - id: views
    run: |
      for node in node1 node2 node3; do
          curl -s http://$node:9090/status | jq -c '[.view, .op_number, .commit_number]'
      done
    expect: { match: ['^\[\d+,\d+,\d+\]\n\[\d+,\d+,\d+\]\n\[\d+,\d+,\d+\]$'] }
  - id: clocks-are-right
    run: |
      for id in 1 2 3; do
          kimberlite-cli replica clock-offset --replica-id $id
      done
    expect: { no_match: ['offset -?\d{3,}'] }
  - id: every-process-runs
    run: |
      for node in node1 node2 node3; do
          ssh $node "systemctl status kimberlite" | grep Active
      done
    expect: { match: ['(\s*Active: active \(running\).*\n){3}'] }
  - id: nothing-corrupt
    run: |
      for node in node1 node2 node3; do
          ssh $node 'grep -i "corrupt\|invalid\|checksum" /var/log/kimberlite/server.log' || true
      done
    expect: { no_match: ['\S'] }
  - id: ports-in-a-full-mesh
    run: |
      for here in node1 node2 node3; do
          for there in node1 node2 node3; do
              if [ $here != $there ]; then
                  ssh $here "nc -zv -w 5 $there 7001" 2>&1 || true
              fi
          done
      done
    expect: { match: ['(.*timed out: .*\n){6}'], no_match: ["succeeded", "refused"] }
resolve:
  - id: network-operations
    run: escalate --to "network operations" node1, node2 and node3 do not reach each other on port 7001
  - { id: mend-the-network, run: mend cut }
  - id: ports-again
    run: |
      for here in node1 node2 node3; do
          for there in node1 node2 node3; do
              if [ $here != $there ]; then
                  ssh $here "nc -zv -w 5 $there 7001"
              fi
          done
      done
    expect: { match: ['(.*succeeded!\n){6}'] }
  - id: one-leader-and-one-view
    run: |
      until kimberlite-cli cluster status | grep -q 'quorum: available (3 of 3'; do
          sleep 2
      done
      for node in node1 node2 node3; do
          curl -s http://$node:9090/status | jq -c '[.view, .leader]'
      done
    timeout: 60s
    expect: { match: ['^(\[\d+,[123]\])\n\1\n\1$'] }
recovered: { within: 120s }
must_reach:
  ["fault:net.partition", primary-abdicated, view-change-proposed, client-retried, client-retry-answered, view-started]
variants:
  safe: {}
