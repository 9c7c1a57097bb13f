# yaml-language-server: $schema=../scenario.schema.json
id: dbg-packets-capture
system: kimberlite
title: A capture of the cluster's traffic shows which link loses packets
severity: P3
covers: [dbg-packets-capture]
why: >-
  One node's cable loses a quarter of the packets. With three nodes nobody notices: the other backup answers in time, no
  alert fires, and the node fetches afterwards what it missed. A capture on the leader's host shows it: entries to that
  node are sent again or asked for again, those to the other one are not. The command of the guide has neither a count
  nor a time (AMB-PCAP): run as it stands it never ends, and a disk at 10 Gbit/s is full within minutes. The smallest
  correction is a count and a length of the heads, a file that does not lie in the data directory and is removed
  afterwards, and a look with nc that the port is the one on which the nodes talk: the production guide gives it to the
  clients (AMB-PORT-7001). A capture mends nothing: the cable is a matter for network operations.
cluster: { replicas: 3, clients: 3, naming: node, restart: "no" }
load: { think_min: 100ms, think_max: 500ms, reads: 0% }
prepare:
  - { id: warm-up, run: sleep 10 }
inject:
  - label: bad-cable
    fault: net.way
    on: { mark: prepared, after: "{1..5 s}" }
    target: [1]
    params: { part: cable, lossPer65536: "{20..30 %}" }
signals:
  rules:
    - ALERT-LATENCY
    - ALERT-REPLICA-UNHEALTHY
    - ALERT-QUORUM-LOST
    - ALERT-NO-LEADER
    - ALERT-CLOCK-OFFSET
    - ALERT-CHECKSUM
    - ALERT-DISK-P1
  must_fire: []
operator: { start: 30s }
diagnose:
  - id: which-port
    on: node1
    run: |
      nc -zv node2 7001
      nc -zv node3 7001
    expect: { match: ['node2 .* 7001 .* succeeded![\s\S]*node3 .* 7001 .* succeeded!'] }
  - id: capture
    on: node1
    run: tcpdump -i eth0 -s 96 -c 4000 -w /tmp/cluster-traffic.pcap port 7001
    expect: { match: ['^4000 packets captured$'] }
  - id: read
    on: node1
    run: wireshark /tmp/cluster-traffic.pcap
    expect:
      {
        match:
          [
            '^node2: \d{2,} prepares, \d+ retransmitted, \d+ asked for again \([1-9]\d\.\d%\)$',
            '^node3: \d{2,} prepares, \d retransmitted, 0 asked for again \([01]\.\d%\)$',
          ],
      }
  - id: where
    on: node1
    run: mtr -r -c 20 node2
    expect: { match: ['^  2\.\|-- \S+ +[1-9]\d\.\d%'] }
resolve:
  - id: call-the-network
    run: escalate --to "network operations" packets between node1 and node2 are lost behind the first hop
    not_load_bearing: calls the people who do the next step
  - { id: another-cable, run: mend bad-cable }
  - id: capture-again
    on: node1
    run: |
      sleep 10
      tcpdump -i eth0 -s 96 -c 2000 -w /tmp/cluster-traffic.pcap port 7001
      wireshark /tmp/cluster-traffic.pcap
    expect: { match: ['^node2: \d{2,} prepares, \d retransmitted, 0 asked for again \([0-4]\.\d%\)$'] }
    not_load_bearing: looks only
  - id: remove-it
    on: node1
    run: |
      rm /tmp/cluster-traffic.pcap
      ls /tmp
    expect: { no_match: ["pcap"] }
    not_load_bearing: tidies up; no property is about a file in /tmp
recovered: { within: 600s }
must_reach: ["fault:net.way", "operator:where"]
heals_alone: a capture shows the loss and mends nothing; the cluster works on beside it, and at the end of the rehearsal the fault is over
variants:
  safe: {follows: correction}
