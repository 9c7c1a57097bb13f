# yaml-language-server: $schema=../scenario.schema.json
id: perf-latency-disk-queue
system: kimberlite
title: A tuning script left the disks of two replicas one request at a time
severity: P1
covers: [perf-latency-disk-queue]
why: >-
  The volumes take twelve milliseconds for a sync and many at one time, so a commit should take two syncs however many
  are under way. A wrong nr_requests lets only one into the device: the syncs of concurrent writes stand in line, and
  the latency is the length of the line. The load is eight clients that hardly think, because a queue needs a load;
  everything in it is the server's own. So iotop names nobody else, aqu-sz is far above nr_requests, and the busy time
  per request is what the device always takes: neither ending a job nor a faster device is what is missing. The tree
  says "check" without a value (AMB-TREE-NO-ACTION). The correction sets it as the production guide has it, 1024, and
  reads await and p99 again.
cluster: { replicas: 3, clients: 8, restart: "no" }
disk: { fsync_min: 11ms, fsync_mean: 12ms }
load: { think_min: 0ms, think_max: 100ms, reads: 0% }
prepare:
  - { id: warm-up, run: sleep 10 }
inject:
  - label: one-at-a-time
    fault: disk.queue-depth
    on: { mark: prepared, after: "{1..10 s}" }
    target: [0, 1]
    params: { requests: 1 }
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
    - { id: ALERT-LATENCY, within: 180s }
operator: { after_alert: [ALERT-LATENCY], reaction: 10s }
diagnose:
  - id: io
    run: |
      for id in 0 1 2; do
          ssh replica-$id.kimberlite.prod "iostat -x 5 2" | grep nvme | tail -1 | awk -v id=$id '{print "replica " id ": w_await " $12 " aqu-sz " $22 " ms/request " sprintf("%.2f", 10 * $23 / ($2 + $8))}'
      done
    expect:
      {
        match:
          [
            '^replica 0: w_await \d\d+\.\d+ aqu-sz ([3-9]|\d\d)\.\d+ ms/request \d\.\d+\nreplica 1: w_await \d\d+\.\d+ aqu-sz ([3-9]|\d\d)\.\d+ ms/request \d\.\d+\nreplica 2: w_await \d\.\d+ ',
          ],
      }
  - id: nobody-else
    run: |
      for id in 0 1; do
          ssh replica-$id.kimberlite.prod "iotop -boPk -n 2 -d 5" | sed '1,/PID/d' | sed '1,/PID/d'
      done
    expect: { match: ['^ *\d+ be/4 kimberli .*\n *\d+ be/4 kimberli .*\n$'], no_match: [backup] }
  - id: queue
    run: |
      for id in 0 1 2; do
          ssh replica-$id.kimberlite.prod "cat /sys/block/nvme0n1/queue/nr_requests"
      done
    expect: { match: ['^1\n1\n32$'] }
resolve:
  - id: deepen-the-queue
    run: |
      for id in 0 1; do
          ssh replica-$id.kimberlite.prod "echo 1024 > /sys/block/nvme0n1/queue/nr_requests"
          ssh replica-$id.kimberlite.prod "cat /sys/block/nvme0n1/queue/nr_requests"
      done
    expect: { match: ['^1024\n1024$'] }
  - id: await-again
    run: |
      for id in 0 1; do
          ssh replica-$id.kimberlite.prod "iostat -x 5 2" | grep nvme | tail -1 | awk '{print "w_await " $12}'
      done
    expect: { match: ['^w_await [0-9]\.\d+\nw_await [0-9]\.\d+$'] }
  - id: fast-again
    run: |
      sleep 75
      curl -s http://replica-0.kimberlite.prod:9090/metrics | grep '^kimberlite_consensus_commit_latency_seconds{quantile="0.99'
    expect: { match: ['"0.99"} 0\.0[0-4]', '"0.999"} 0\.0\d'] }
recovered: { within: 300s }
must_reach: ["fault:disk.queue-depth", "operator:fast-again"]
variants:
  safe: {follows: correction}
