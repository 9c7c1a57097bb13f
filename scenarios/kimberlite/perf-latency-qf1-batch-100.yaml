# yaml-language-server: $schema=../scenario.schema.json
id: perf-latency-qf1-batch-100
system: kimberlite
title: The load falls, batches of 1000 take a tenth of a second to fill, and p99 rises; smaller batches for the quiet hours
severity: P1
covers: [perf-latency-qf1-batch-100]
why: >-
  A batch is closed when it is full or when its oldest operation has waited for 150 ms. At fifty thousand operations a second a batch
  of 1000 fills at once; when the large tenants stop and a fifth is left, operations wait for company, and p99 passes
  100 ms with disk, network and CPU idle. max-batch-size 100 cures it, and throughput stays with the load, above 10000 a second.
  It is right for that load only: when the tenants come back, 100 to a batch is less than they need, and the other tree raises it
  again (AMB-BATCH-TUG). The text names no end. The smallest correction does: the value goes back to 1000 when the load does.
cluster: { replicas: 3, clients: 2, restart: "no" }
load: { think_min: 800ms, think_max: 1600ms, body_min: 2KiB, body_max: 2KiB }
disk: { capacity: 1000GiB, fsync_min: 2ms, fsync_mean: 2500us }
batching: { offered_per_s: 50000, linger: 150ms }
prepare:
  - { id: warm-up, run: sleep 20 }
inject:
  - label: tenants-leave
    fault: load.offered
    on: { mark: prepared, after: "{1..20 s}" }
    target: [0]
    params: { opsPerS: "{10100..10400}" }
signals:
  rules:
    - ALERT-LATENCY
    - ALERT-THROUGHPUT
    - ALERT-REPLICA-UNHEALTHY
    - ALERT-QUORUM-LOST
    - ALERT-LAG-P2
    - ALERT-DISK-P3
    - ALERT-CLOCK-OFFSET
    - ALERT-CHECKSUM
    - ALERT-NO-LEADER-MENDED
  must_fire:
    - { id: ALERT-LATENCY, within: 180s }
operator: { after_alert: [ALERT-LATENCY], reaction: 5s }
diagnose:
  - id: disk
    on: replica-0.kimberlite.prod
    run: iostat -x 3 2 | grep nvme | tail -1 | awk '{print "w_await " $12 " ms"}'
    expect: { match: ['w_await [0-4]\.\d\d ms'] }
  - id: network
    on: replica-0.kimberlite.prod
    run: ping -c 3 replica-1.kimberlite.prod | tail -1
    expect: { match: ['= [\d.]+/[0-4]\.\d+/'] }
  - id: quorum-size
    run: kimberlite-cli cluster status
    expect: { match: ["leader: replica 0", 'quorum: available \(3 of 3'] }
  - id: cpu
    on: replica-0.kimberlite.prod
    run: top -bn2 -w 120 | grep kimberlite-serv | tail -1
    expect: { match: ['kimberl\+ .* [RS] +[1-5]?\d\.\d'] }
  - id: batch-size
    run: kimberlite-cli cluster config get max-batch-size
    expect: { match: ["^1000$"] }
resolve:
  - id: smaller-batches
    run: kimberlite-cli cluster config set max-batch-size 100
    expect: { match: ["max-batch-size: 1000 -> 100 .*applied on 3 of 3"] }
  - id: throughput-still
    on: replica-0.kimberlite.prod
    run: |
      sleep 3
      before=$(curl -s http://localhost:9090/metrics | grep ^kimberlite_consensus_commits_total | awk '{print $2}')
      sleep 5
      after=$(curl -s http://localhost:9090/metrics | grep ^kimberlite_consensus_commits_total | awk '{print $2}')
      echo "commits per second: $(( (after - before) / 5 ))"
    expect: { match: ['commits per second: 10\d{3}$'] }
  - id: within-50-ms
    on: replica-0.kimberlite.prod
    run: |
      curl -s http://localhost:9090/metrics | grep kmb_write_duration_seconds > /tmp/before
      sleep 5
      curl -s http://localhost:9090/metrics | grep kmb_write_duration_seconds > /tmp/after
      awk '/_count|le="0.05"/ { print $2 }' /tmp/before /tmp/after > /tmp/figures
      awk '{ n[NR] = $1 } END { printf "within 50 ms: %d of 1000\n", (n[3] - n[1]) * 1000 / (n[4] - n[2]) }' /tmp/figures
    expect: { match: ['within 50 ms: (99\d|1000) of 1000'] }
  - id: tenants-come-back
    run: |
      sleep 20
      mend tenants-leave
  - id: back-to-1000
    run: kimberlite-cli cluster config set max-batch-size 1000
    expect: { match: ["max-batch-size: 100 -> 1000"] }
  - id: full-load
    on: replica-0.kimberlite.prod
    run: |
      sleep 5
      before=$(curl -s http://localhost:9090/metrics | grep ^kimberlite_consensus_commits_total | awk '{print $2}')
      sleep 5
      after=$(curl -s http://localhost:9090/metrics | grep ^kimberlite_consensus_commits_total | awk '{print $2}')
      echo "commits per second: $(( (after - before) / 5 ))"
    expect: { match: ['commits per second: [45]\d{4}$'] }
recovered: { within: 180s }
must_reach: ["fault:load.offered", batch-sent, "operator:within-50-ms"]
variants:
  safe: {follows: correction}
