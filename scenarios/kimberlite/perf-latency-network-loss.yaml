# yaml-language-server: $schema=../scenario.schema.json
id: perf-latency-network-loss
system: kimberlite
title: A cable between the racks loses frames
severity: P1
covers: [perf-latency-network-loss]
why: >-
  One frame in six is lost on the way between the racks, and the rest comes a little late. A commit survives the loss of
  one backup's messages; when both are hit it waits for a retransmission, and that is what the 99th percentile shows.
  A loss of two per cent would hit both at one time too rarely to page with three replicas. A ping shows
  that the way is bad; mtr shows where: the switch of the own rack answers always, everything from the core on does not,
  and the counters of the card name damaged frames and no pauses. That tells the leaf from the two beside it: a wrong
  switch holds frames back and loses none, and a distance has neither. The tree ends with "check for packet loss"
  (AMB-TREE-NO-ACTION). The smallest correction names the hop to network operations, who change the cable, and measures
  again.
cluster: { replicas: 3, clients: 3, restart: "no" }
load: { think_min: 300ms, think_max: 900ms, reads: 0% }
prepare:
  - { id: warm-up, run: sleep 20 }
inject:
  - label: bad-cable
    fault: net.way
    on: { mark: prepared, after: "{1..20 s}" }
    target: all-replicas
    params: { part: cable, lossPer65536: "{15..19 %}", latencyUsMin: "{5..7 ms}" }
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
    expect: { match: [' [1-9]\d?% packet loss', '= [\d.]+/\d\d\.\d+/'] }
  - id: where
    on: replica-0.kimberlite.prod
    run: mtr -r -c 30 replica-1.kimberlite.prod
    expect:
      {
        match:
          [
            '^  1\.\|-- leaf\.\S+ +0\.0% +30 +\S+ +\d\.\d .*\n  2\.\|-- gateway\S+ +([1-9]|[1-6]\d)\.\d% .*\n  3\.\|-- leaf\S+ +([1-9]|[1-6]\d)\.\d% .*\n  4\.\|-- replica-1\S+ +([1-9]|[1-6]\d)\.\d%',
          ],
      }
  - id: which-counter
    on: replica-0.kimberlite.prod
    run: ethtool -S eth0
    expect: { match: ['rx_crc_errors: [1-9]\d+$', 'rx_pause_frames: 0$'] }
  - id: size
    run: kimberlite-cli cluster status
    expect: { match: ["size 3"] }
resolve:
  - id: call-the-network
    run: escalate --to "network operations" loss from the second hop on between the racks of replicas 0, 1 and 2
  - { id: another-cable, run: mend bad-cable }
  - id: no-loss
    on: replica-0.kimberlite.prod
    run: |
      mtr -r -c 20 replica-1.kimberlite.prod
      mtr -r -c 20 replica-2.kimberlite.prod
    expect: { match: ['replica-1\S+ +0\.0%', 'replica-2\S+ +0\.0%'], no_match: ['[1-9]\.\d%'] }
  - id: fast-again
    run: |
      sleep 90
      for id in 0 1 2; do
          curl -s http://replica-$id.kimberlite.prod:9090/metrics | grep '^kimberlite_consensus_commit_latency_seconds{quantile="0.99' || true
      done
    expect: { match: ['"0.99"} 0\.0[0-4]'], no_match: ['"0.99"} (0\.[1-9]|[1-9])'] }
recovered: { within: 600s }
must_reach: ["fault:net.way", prepare-retransmitted, "operator:fast-again"]
variants:
  safe: {follows: correction}
