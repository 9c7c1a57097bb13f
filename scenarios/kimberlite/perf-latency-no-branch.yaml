# yaml-language-server: $schema=../scenario.schema.json
id: perf-latency-no-branch
system: kimberlite
title: Three small troubles add up to slow commits; every check of the tree is green and nobody is named to call
severity: P1
covers: [perf-latency-no-branch]
why: >-
  Requests of the disks take some milliseconds longer, so do the round trips, and another job has a part of the leader's
  CPU. Each stays below the limit at which the tree branches (10 ms, 5 ms, 80 percent), and together they hold p99 above
  100 ms (AMB-TREE-NO-LEAF). The drawing has no branch for that: who follows it to the letter ends with four green
  checks and the incident open. The smallest correction is a default branch: after the last check the Database SRE Lead
  is called, with the four figures, well within the half hour; the Lead takes away all three.
cluster: { replicas: 3, clients: 3, restart: "no" }
load: { think_min: 2s, think_max: 4s, reads: 0% }
prepare:
  - { id: warm-up, run: sleep 20 }
inject:
  - label: busy-disks
    fault: disk.slow
    on: { mark: prepared, after: "{1..5 s}" }
    target: all-replicas
    params: { factorPermille: "{22000..24000}" }
  - label: longer-way
    fault: net.degrade
    on: { mark: prepared, after: "{1..5 s}" }
    target: all-replicas
    params: { latencyUsMin: 1400us, latencyUsMean: "{1600..1800 us}" }
  - label: other-job
    fault: process.slow-cpu
    on: { mark: prepared, after: "{1..5 s}" }
    target: [0]
    params: { cpuUsPerEvent: "{9700..10000}" }
signals:
  rules:
    - ALERT-LATENCY
    - ALERT-WRITE-LATENCY
    - ALERT-LAG-P2
    - ALERT-REPLICA-UNHEALTHY
    - ALERT-QUORUM-LOST
    - ALERT-CLOCK-OFFSET
    - ALERT-CHECKSUM
    - ALERT-ASSERTION-MENDED
    - ALERT-VIEW-CHANGE-STORM-MENDED
    - ALERT-NO-LEADER-MENDED
    - ALERT-DISK-P3
  must_fire:
    - { id: ALERT-LATENCY, within: 600s }
  may_fire: [ALERT-WRITE-LATENCY]
operator: { after_alert: [ALERT-LATENCY], reaction: 30s }
gates:
  - { id: escalation, act: escalate, about: Database SRE Lead, within: 30m }
diagnose:
  - id: ack
    run: ack-alert ALERT-LATENCY
  - id: disk
    run: |
      for id in 0 1 2; do
          ssh replica-$id.kimberlite.prod "iostat -x 30 2 | grep nvme | tail -1" | awk '{print "w_await " $12 " ms"}'
      done
    expect: { match: ['(w_await [2-9]\.\d\d ms\n?){3}'] }
  - id: network
    on: replica-0.kimberlite.prod
    run: |
      ping -c 20 replica-1.kimberlite.prod | tail -1
      ping -c 20 replica-2.kimberlite.prod | tail -1
    expect: { match: ['(= [\d.]+/[34]\.\d+/[\s\S]*){2}'] }
  - id: quorum-size
    run: kimberlite-cli cluster status
    expect: { match: ["leader: replica 0", 'quorum: available \(3 of 3'] }
  - id: cpu
    on: replica-0.kimberlite.prod
    run: top -bn2 -w 120 | grep -A2 PID | tail -2
    expect: { match: ['kimberl\+ .* [RS] +[1-7]?\d\.\d'] }
resolve:
  - id: nothing-fits
    run: |
      escalate --to "Database SRE Lead" p99 above 100 ms with await, round trip, quorum size and CPU each below its limit
  - id: all-three
    run: |
      mend busy-disks
      mend longer-way
      mend other-job
  - id: fast-again
    on: replica-0.kimberlite.prod
    run: |
      sleep 90
      curl -s http://localhost:9090/metrics | grep 'latency_seconds{quantile="0.99"}'
    expect: { match: ['quantile="0.99"} 0\.0[0-4]'] }
recovered: { within: 3600s }
must_reach: ["fault:process.slow-cpu", "fault:disk.slow", "fault:net.degrade", "operator:cpu"]
variants:
  safe: {follows: correction}
