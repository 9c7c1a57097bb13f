# yaml-language-server: $schema=../scenario.schema.json
id: ts1-cause3-quorum
system: kimberlite
title: No leader because two of three nodes are down; started again from their disks they are the quorum
severity: P0
covers: [ts1-cause3-quorum]
why: >-
  Two nodes die one after the other and stay down. The text starts them and is right only under two conditions that it
  does not name. The nodes must read back what they promised (AMB-AMNESIA): nodes with intact disks take part in a view
  change at once, and nobody waits for two answers where only one node can give one (AMB-TOTAL-RESTART). And their data
  directories must be there (AMB-START-EMPTY): the smallest correction is to look before the start. While one node is
  alone it must refuse writes.
# What the nodes promised before they died stands in their journals alone.
cluster: { replicas: 3, clients: 3, naming: node, restart: "no", checkpoint_ops: 192 }
load: { think_min: 200ms, think_max: 600ms }
prepare:
  - { id: warm-up, run: sleep 10 }
inject:
  - label: first-down
    fault: process.crash
    on: { mark: prepared, after: "{1..10 s}" }
    target: [1]
    params: { cause: oom-kill }
  - label: second-down
    fault: process.crash
    on: { mark: "fault:process.crash", after: "{500..8000 ms}" }
    target: [2]
    params: { cause: crash }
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
  must_fire:
    - { id: ALERT-NO-LEADER, within: 90s }
    - { id: ALERT-QUORUM-LOST, within: 90s }
  may_fire: [ALERT-NO-LEADER-MENDED]
operator: { after_alert: [ALERT-NO-LEADER], reaction: 20s }
diagnose:
  - id: status-pages
    run: |
      for node in node1 node2 node3; do
          curl -s http://$node:9090/status | jq -c '[.node_id, .status, .is_leader]'
      done
    expect: { match: ['^\[1,"(view-change|normal)",false\]$'], no_match: ['^\[[23],'] }
  - id: refused-or-timed-out
    run: |
      for node in node2 node3; do
          nc -zv -w 5 $node 7001 2>&1 || true
      done
    expect: { match: ['(.*Connection refused\n){2}'], no_match: ["timed out"] }
  - id: units
    run: |
      for node in node1 node2 node3; do
          ssh $node "systemctl status kimberlite" | grep Active
      done
    expect: { match: ['Active: active \(running\).*\n.*Active: failed \(Result: oom-kill\)\n.*Active: failed \(Result: exit-code\)'] }
  - id: nothing-corrupt
    run: |
      for node in node1 node2 node3; do
          ssh $node 'grep -i "corrupt\|invalid\|checksum" /var/log/kimberlite/server.log' || true
      done
    expect: { no_match: ['\S'] }
  - id: the-data-is-there
    run: |
      for node in node2 node3; do
          ssh $node "kimberlite-admin verify --data-dir /var/lib/kimberlite"
      done
    expect: { match: ['result: clean[\s\S]*result: clean'] }
resolve:
  - { id: start-node2, on: node2, run: systemctl start kimberlite }
  - { id: start-node3, on: node3, run: systemctl start kimberlite }
  - id: one-leader
    run: |
      for id in 1 2 3; do
          timeout 60 kimberlite-cli replica status --replica-id $id --wait-healthy
      done
      kimberlite-cli cluster status
    expect: { match: ['quorum: available \(3 of 3', "leader: replica [123]"] }
    not_load_bearing: looks at what the two starts have done
  - id: writes-succeed
    run: |
      before=$(curl -s http://node1:9090/status | jq .commit_number)
      sleep 10
      after=$(curl -s http://node1:9090/status | jq .commit_number)
      echo "committed in 10 s: $((after - before))"
    expect: { match: ["committed in 10 s: [1-9]"] }
    not_load_bearing: looks only
recovered: { within: 120s }
must_reach: ["fault:process.crash", client-retried, client-retry-answered, view-change-log-chosen, view-started]
variants:
  safe: {follows: correction}
