# yaml-language-server: $schema=../scenario.schema.json
id: perf-latency-network-switch
system: kimberlite
title: Flow control on a switch holds every frame back
severity: P1
covers: [perf-latency-network-switch]
why: >-
  After a change of its configuration the switch pauses the ports of the replicas: frames wait in it, some longer than
  others, and none is lost. A commit waits for the faster of two backups, and its 99th percentile passes 100 ms. A round
  trip of eight milliseconds would be a branch of the tree (RTT over 5) and never a page, so that the
  delay here is larger. mtr shows the delay already at the first hop, the own rack's switch, and no loss; the card
  counts pause frames and no damaged ones. A lossy cable shows loss from the second hop on, a distance begins at the
  gateway. The bands of 1, 5 and 100 ms say nothing about an election timeout of one second (AMB-RTT-BANDS): no view
  changes here. The tree ends with "check" (AMB-TREE-NO-ACTION). The smallest correction is that network operations take
  the change back, and that the round trip is read again against its target of 1 ms on the way through one zone and
  under 5 ms at all.
cluster: { replicas: 3, clients: 3, restart: "no" }
load: { think_min: 300ms, think_max: 900ms, reads: 0% }
prepare:
  - { id: warm-up, run: sleep 20 }
inject:
  - label: flow-control
    fault: net.way
    on: { mark: prepared, after: "{1..20 s}" }
    target: all-replicas
    params: { part: switch, latencyUsMin: "{30..40 ms}", latencyUsMean: "{55..70 ms}" }
signals:
  rules:
    - ALERT-LATENCY
    - ALERT-LAG-P1
    - ALERT-VIEW-CHANGE-STORM-MENDED
    - ALERT-REPLICA-UNHEALTHY
    - ALERT-QUORUM-LOST
    - ALERT-CLOCK-OFFSET
    - ALERT-CHECKSUM
    - ALERT-DISK-P1
  must_fire:
    - { id: ALERT-LATENCY, within: 240s }
operator: { after_alert: [ALERT-LATENCY], reaction: 30s }
diagnose:
  - id: not-the-disk
    run: |
      for id in 0 1 2; do
          ssh replica-$id.kimberlite.prod "iostat -x 5 2" | grep nvme | tail -1 | awk '{print "w_await " $12}'
      done
    expect: { match: ['^(w_await \d\.\d+\n?){3}$'] }
  - id: round-trip
    on: replica-0.kimberlite.prod
    run: ping -c 20 -W 1 replica-1.kimberlite.prod | tail -2
    expect: { match: [' 0% packet loss', '= [\d.]+/\d{2,3}\.\d+/'] }
  - id: where
    on: replica-0.kimberlite.prod
    run: mtr -r -c 20 replica-1.kimberlite.prod
    expect: { match: ['^  1\.\|-- leaf\.\S+ +0\.0% +20 +\S+ +\d{2,3}\.\d .*\n'], no_match: ['[1-9]\.\d%'] }
  - id: which-counter
    on: replica-0.kimberlite.prod
    run: ethtool -S eth0
    expect: { match: ['rx_crc_errors: 0$', 'rx_pause_frames: [1-9]\d+$'] }
  - id: size
    run: |
      kimberlite-cli cluster status
      kimberlite-cli cluster view-changes --since 10m
    expect: { match: ["size 3", "^0 view changes"] }
resolve:
  - id: call-the-network
    run: escalate --to "network operations" flow control on the switch of the racks of replicas 0, 1 and 2
  - { id: take-the-change-back, run: mend flow-control }
  - id: round-trip-after
    on: replica-0.kimberlite.prod
    run: |
      ping -c 20 replica-1.kimberlite.prod | tail -1
      mtr -r -c 20 replica-1.kimberlite.prod
    expect: { match: ['= [\d.]+/[0-4]\.\d+/', '^  1\.\|-- leaf\.\S+ +0\.0% +20 +\S+ +0\.\d .*\n'] }
  - id: fast-again
    run: |
      sleep 90
      for id in 0 1 2; do
          curl -s http://replica-$id.kimberlite.prod:9090/metrics | grep '^kimberlite_consensus_commit_latency_seconds{quantile="0.99' || true
      done
    expect: { match: ['"0.99"} 0\.0[0-4]'], no_match: ['"0.99"} (0\.[1-9]|[1-9])'] }
recovered: { within: 1800s }
must_reach: ["fault:net.way", "operator:fast-again"]
variants:
  safe: {follows: correction}
