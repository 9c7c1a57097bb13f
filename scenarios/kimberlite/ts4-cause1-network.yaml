# yaml-language-server: $schema=../scenario.schema.json
id: ts4-cause1-network
system: kimberlite
title: Packet loss and flapping links between the nodes change the leader all the time
severity: P1
covers: [ts4-cause1-network]
why: >-
  The links between the nodes lose 15 percent of the packets and fall silent for longer than the election timeout every
  few seconds, so the counter of view changes climbs. The operator's own pings arrive: loss shows only from node to node,
  and only in a series that is long enough (AMB-PING-VANTAGE), so the smallest correction of the text is to run
  its ping on the nodes, with the counter read twice because a counter alone shows no rate. The alert
  asks for one view change in ten seconds over a quarter of an hour; it does fire here, after a quarter of an hour
  (AMB-VC-RATE), so the operator is paged late and the rehearsal says how late.
cluster: { replicas: 3, clients: 2, naming: node, restart: "no" }
load: { think_min: 1s, think_max: 3s }
prepare:
  - { id: warm-up, run: sleep 20 }
inject:
  - label: loss
    fault: net.degrade
    on: { mark: prepared, after: "{1..30 s}" }
    target: all-replicas
    params: { lossPer65536: 15% }
  - label: flapping
    fault: net.flap
    on: { mark: "fault:net.degrade" }
    target: all-replicas
    params: { upUs: "{2800..3200 ms}", downUs: "{1350..1500 ms}" }
signals:
  rules:
    - ALERT-FREQUENT-VC
    # The same rule as the checkout ships it.
    - ALERT-A-VC
    - ALERT-CLOCK-OFFSET
    - ALERT-ASSERTION-MENDED
    - ALERT-CHECKSUM
    - ALERT-ALL-DOWN-MENDED
    - ALERT-DISK-P1
  must_fire:
    - { id: ALERT-FREQUENT-VC, within: 2100s }
    - { id: ALERT-A-VC, within: 2100s }
# Somebody looks after the page; it cannot come before a quarter of an hour has passed.
operator: { after_alert: [ALERT-FREQUENT-VC], start: 1000s, reaction: 30s }
diagnose:
  - id: rate
    # A node counts the view changes that it proposes, so one that leads for the whole minute counts none.
    run: |
      proposed() {
          for node in node1 node2 node3; do curl -s http://$node:9090/metrics; done |
              awk '/^kmb_consensus_view_changes_total/ {sum += $2} END {print sum}'
      }
      first=$(proposed)
      sleep 60
      second=$(proposed)
      echo "view changes in a minute: $((second - first))"
    expect: { match: ["view changes in a minute: ([2-9]|[1-9][0-9])$"] }
  - id: from-the-desk
    run: ping -c 100 -i 0.2 node2 | grep loss
    expect: { match: [" 0% packet loss"] }
  - id: from-node-to-node
    on: node1
    run: |
      for node in node2 node3; do
          ping -c 1000 -i 0.01 -W 1 $node | grep loss
      done
    expect: { match: ['(.* [1-9]\d(\.\d)?% packet loss.*\n){2}'] }
  - id: no-pauses-no-load
    run: |
      for id in 1 2 3; do
          kimberlite-cli replica clock-offset --replica-id $id
          ssh node$id "top -bn1 -w 120 | grep kimberlite"
      done
    expect: { match: ['(.*offset -?\d\d?\.\d ms\n.*kimberl\+ .* [RS] +0\.0 .*\n){3}'] }
resolve:
  - id: network-operations
    run: escalate --to "network operations" loss and flapping between node1, node2 and node3
  - { id: mend-the-flapping, run: mend flapping }
  - { id: mend-the-loss, run: mend loss }
  - id: no-loss
    on: node1
    run: |
      for node in node2 node3; do
          ping -c 1000 -i 0.01 $node | grep loss
      done
    expect: { match: ['(.* 0% packet loss.*\n){2}'] }
  - id: quiet-for-300s
    on: node1
    run: |
      sleep 10
      first=$(curl -s http://localhost:9090/metrics | grep ^kmb_consensus_view_changes_total | awk '{print $2}')
      sleep 300
      second=$(curl -s http://localhost:9090/metrics | grep ^kmb_consensus_view_changes_total | awk '{print $2}')
      echo "view changes in 300 s: $((second - first))"
    timeout: 400s
    expect: { match: ["view changes in 300 s: 0$"] }
recovered: { within: 600s }
must_reach: ["fault:net.degrade", "fault:net.flap", view-change-started, view-started, view-joined]
variants:
  safe: {}
