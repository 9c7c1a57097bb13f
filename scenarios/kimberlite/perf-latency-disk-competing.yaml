# yaml-language-server: $schema=../scenario.schema.json
id: perf-latency-disk-competing
system: kimberlite
title: Backup jobs that somebody started by day read the disks of two replicas as fast as they can
severity: P1
covers: [perf-latency-disk-competing]
why: >-
  A commit needs the syncs of two replicas, each behind whatever else stands in the device's queue. One busy disk is
  hidden by the other backup, so the job runs on the leader and on one backup: it keeps dozens of large reads in the
  queue, and a request waits fifty milliseconds and more for a service of one. The device itself is not slow (busy time
  per request), and the queue is as deep as it should be: raising nr_requests would let the job ask for more. What tells
  this leaf from its neighbours is that iotop names a process that is not the server. The tree ends with "check for
  competing I/O" (AMB-TREE-NO-ACTION): a procedure that only looks leaves the job running. The smallest correction ends
  the process and reads await and p99 again. An await of 15 ms makes a commit of 60 ms and
  would never page (AMB-LATENCY-GAP); the job here is heavier.
cluster: { replicas: 3, clients: 3, restart: "no" }
load: { think_min: 300ms, think_max: 900ms, reads: 0% }
prepare:
  - { id: warm-up, run: sleep 20 }
inject:
  - label: backup-by-day
    fault: disk.competing-io
    on: { mark: prepared, after: "{1..20 s}" }
    target: [0, 1]
    params: { outstanding: "{40..64}", requestBytes: 2MiB }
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
operator: { after_alert: [ALERT-LATENCY], reaction: 30s }
diagnose:
  - id: io
    run: |
      for id in 0 1 2; do
          ssh replica-$id.kimberlite.prod "iostat -x 5 3" | grep nvme | tail -1 | awk -v id=$id '{print "replica " id ": w_await " $12 " %util " $23 " ms/request " sprintf("%.2f", 10 * $23 / ($2 + $8))}'
      done
    expect:
      { match: ['^replica 0: w_await \d\d+\.\d+ %util (100|9\d)\.\d+ ms/request \d\.\d+\nreplica 1: w_await \d\d+\.\d+ %util (100|9\d)\.\d+ ms/request \d\.\d+\nreplica 2: w_await \d\.\d+ '] }
  - id: who-reads
    run: |
      for id in 0 1; do
          ssh replica-$id.kimberlite.prod "iotop -boPk -n 2 -d 5" | grep -A1 PID | tail -1
      done
    expect: { match: ['^ *70\d\d be/4 backup +\d{5,7}\.\d\d K/s .*nightly-backup.*\n *70\d\d be/4 backup +\d{5,7}\.\d\d K/s .*nightly-backup'], no_match: ["kimberlite-server"] }
  - id: not-the-queue
    run: |
      for id in 0 1; do
          ssh replica-$id.kimberlite.prod "cat /sys/block/nvme0n1/queue/nr_requests"
      done
    expect: { match: ['^32\n32$'] }
  - id: not-the-network
    on: replica-0.kimberlite.prod
    run: |
      ping -c 5 replica-1.kimberlite.prod | grep rtt
      ping -c 5 replica-2.kimberlite.prod | grep rtt
    expect: { match: ['(= [\d.]+/[0-4]\.\d+/[\s\S]*){2}'] }
  - id: not-the-cpu
    on: replica-0.kimberlite.prod
    run: top -bn1 -w 120
    expect: { no_match: ["other-work"] }
resolve:
  - id: stop-the-jobs
    run: |
      for id in 0 1; do
          pid=$(ssh replica-$id.kimberlite.prod "iotop -boPk -n 2 -d 2" | awk '$3 == "backup" {print $1}' | sort -u)
          decide competing I/O on replica $id: process $pid
          ssh replica-$id.kimberlite.prod "kill $pid"
      done
  - id: await-again
    run: |
      for id in 0 1; do
          ssh replica-$id.kimberlite.prod "iostat -x 5 2" | grep nvme | tail -1 | awk '{print "w_await " $12}'
      done
    expect: { match: ['^w_await [0-9]\.\d+\nw_await [0-9]\.\d+$'] }
  - id: fast-again
    run: |
      sleep 90
      curl -s http://replica-0.kimberlite.prod:9090/metrics | grep '^kimberlite_consensus_commit_latency_seconds{quantile="0.99'
    expect: { match: ['"0.99"} 0\.0[0-4]', '"0.999"} 0\.0\d'] }
recovered: { within: 300s }
must_reach: ["fault:disk.competing-io", "operator:fast-again"]
variants:
  safe: {follows: correction}
