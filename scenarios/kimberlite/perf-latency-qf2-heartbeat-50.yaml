# yaml-language-server: $schema=../scenario.schema.json
id: perf-latency-qf2-heartbeat-50
system: kimberlite
title: Heartbeats twice as often are tried against slow commits; they cost the busy leader CPU and cure nothing
severity: P1
covers: [perf-latency-qf2-heartbeat-50]
why: >-
  A batch job takes the leader's CPU and p99 is above 100 ms. The second quick fix halves the heartbeat interval. No heartbeat
  is on the way of a commit, so p99 stays, while the leader handles twice as many acknowledgements on the CPU that it
  lacks; and a failure is noticed when the election timeout says so, which nobody changed (AMB-HEARTBEAT-LATENCY). The literal
  variant leaves it at that, and the alert goes on. The smallest correction measures p99 before and after, takes the
  setting back, and goes on down the tree to the CPU, where the cause is.
cluster: { replicas: 3, clients: 3, restart: "no" }
load: { think_min: 900ms, think_max: 1800ms, reads: 0% }
prepare:
  - { id: warm-up, run: sleep 20 }
inject:
  - label: batch-job
    fault: process.slow-cpu
    on: { mark: prepared, after: "{1..20 s}" }
    target: [0]
    params: { cpuUsPerEvent: "{13200..13800}" }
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
  must_fire:
    - { id: ALERT-LATENCY, within: 300s }
  may_fire: [ALERT-WRITE-LATENCY]
operator: { after_alert: [ALERT-LATENCY], reaction: 30s }
diagnose:
  - id: disk
    on: replica-0.kimberlite.prod
    run: iostat -x 5 3 | grep nvme | tail -1 | awk '{print "w_await " $12 " ms"}'
    expect: { match: ['w_await 0\.\d\d ms'] }
  - id: network
    on: replica-0.kimberlite.prod
    run: |
      ping -c 10 replica-1.kimberlite.prod
      ping -c 10 replica-2.kimberlite.prod
    expect: { match: ['(= [\d.]+/[0-4]\.\d+/[\s\S]*){2}'] }
  - id: quorum-size
    run: kimberlite-cli cluster status
    expect: { match: ["leader: replica 0", 'quorum: available \(3 of 3'] }
resolve:
  - id: p99-before
    on: replica-0.kimberlite.prod
    run: |
      curl -s http://localhost:9090/metrics | grep 'latency_seconds{quantile="0.99"}' | awk '{print $2 * 1000}' > /tmp/p99
      echo "p99 before: $(cat /tmp/p99) ms"
    expect: { match: ['p99 before: [1-9]\d\d'] }
  - id: heartbeat-50
    run: kimberlite-cli cluster config set heartbeat-interval-ms 50
    expect: { match: ['heartbeat-interval-ms: 100 -> 50 .*applied on 3 of 3'] }
  - id: no-better
    on: replica-0.kimberlite.prod
    run: |
      sleep 90
      curl -s http://localhost:9090/metrics | grep 'latency_seconds{quantile="0.99"}' | awk '{print $2 * 1000}' > /tmp/p99-after
      awk -v before=$(cat /tmp/p99) -v after=$(cat /tmp/p99-after) 'BEGIN { print (after > 100 ? "still above the target" : "cured"), before, after }'
    expect: { match: ["^still above the target"] }
  - id: take-it-back
    run: kimberlite-cli cluster config set heartbeat-interval-ms 100
    expect: { match: ["heartbeat-interval-ms: 50 -> 100"] }
  - id: no-view-change
    run: kimberlite-cli cluster view-changes --since 10m
    expect: { match: ["^0 view changes"] }
  - id: cpu
    on: replica-0.kimberlite.prod
    run: top -bn2 -w 120 | grep -A2 PID | tail -2
    expect: { match: ["other-work"] }
  - id: the-job-stops
    run: |
      escalate --to "owner of the batch job" replica 0 serves the database, please stop the job there
      mend batch-job
  - id: fast-again
    on: replica-0.kimberlite.prod
    run: |
      sleep 90
      curl -s http://localhost:9090/metrics | grep 'latency_seconds{quantile="0.99"}'
    expect: { match: ['quantile="0.99"} 0\.0[0-4]'] }
recovered: { within: 600s }
must_reach: ["fault:process.slow-cpu", "operator:heartbeat-50"]
variants:
  safe:
    must_reach: ["fault:process.slow-cpu", "operator:no-better"]
  literal:
    title: The quick fix is typed, and nobody looks at p99 again
    instruction: Runbook, High Commit Latency, quick fix 2
    grounds:
      symptoms: p99 of the commit latency is above 100 ms
      departs: >-
        The operator leaves out the CPU branch of the diagnosis, which finds the cause, and takes only one of the three quick
        fixes.
    resolve:
      - id: heartbeat-50
        run: kimberlite-cli cluster config set heartbeat-interval-ms 50
        expect: { match: ['heartbeat-interval-ms: 100 -> 50'] }
    fails: { property: INV-ALERT-CLEARS, adversary: [batch-job], seeds: every }
