# yaml-language-server: $schema=../scenario.schema.json
id: perf-throughput-disk
system: kimberlite
title: Throughput falls because every batch waits for disks that a backup job reads; the tree ends with "await should be under 5 ms"
severity: P1
covers: [perf-throughput-disk]
why: >-
  A batch is closed when the one before has committed, and that takes two syncs one after the other. Where a sync stands
  behind the dozens of large reads of a backup job, on the leader and on one backup, ten batches a second are left, and
  a thousand operations in each of them are no more than some thousands. Batch size, CPU and traffic are as they should
  be. An await of 8 ms is over the mark of 5 ms and below those of the two other pages
  (AMB-AWAIT-BANDS); it makes a batch of some 17 ms, which is still more than 50,000 a second, so the job here is
  heavier. The page gives the mark and no action (AMB-TREE-NO-ACTION). The smallest correction goes on with the disk
  branch of the latency tree: whose requests are these, end the job, read await and throughput again.
cluster: { replicas: 3, clients: 2, restart: "no" }
load: { think_min: 800ms, think_max: 1600ms, body_min: 2KiB, body_max: 2KiB }
disk: { capacity: 1000GiB, fsync_min: 2500us, fsync_mean: 3ms }
batching: { offered_per_s: 56000 }
prepare:
  - { id: warm-up, run: sleep 30 }
inject:
  - label: backup-by-day
    fault: disk.competing-io
    on: { mark: prepared, after: "{1..20 s}" }
    target: [0, 1]
    params: { outstanding: "{60..80}", requestBytes: 2MiB }
signals:
  rules:
    - ALERT-THROUGHPUT
    - ALERT-LATENCY
    - ALERT-REPLICA-UNHEALTHY
    - ALERT-QUORUM-LOST
    - ALERT-LAG-P2
    - ALERT-DISK-P3
    - ALERT-CLOCK-OFFSET
    - ALERT-CHECKSUM
    - ALERT-ASSERTION-MENDED
    - ALERT-NO-LEADER-MENDED
  must_fire:
    - { id: ALERT-THROUGHPUT, within: 240s }
  # Whoever waits for a batch waits for its syncs.
  may_fire: [ALERT-LATENCY]
operator: { after_alert: [ALERT-THROUGHPUT], reaction: 30s }
diagnose:
  - id: throughput
    on: replica-0.kimberlite.prod
    run: |
      before=$(curl -s http://localhost:9090/metrics | grep ^kimberlite_consensus_commits_total | awk '{print $2}')
      sleep 5
      after=$(curl -s http://localhost:9090/metrics | grep ^kimberlite_consensus_commits_total | awk '{print $2}')
      echo "commits per second: $(( (after - before) / 5 ))"
    expect: { match: ['commits per second: [1-9]?\d{3}$'] }
  - id: batch-size
    run: |
      kimberlite-cli cluster config get max-batch-size
      kimberlite-cli cluster config get batching-enabled
    expect: { match: ["^1000\ntrue"] }
  - id: cpu
    on: replica-0.kimberlite.prod
    run: top -bn2 -w 120 | grep kimberlite-serv | tail -1
    expect: { match: ['kimberl\+ .* [RS] +[1-5]?\d\.\d'] }
  - id: disk
    run: |
      for id in 0 1 2; do
          ssh replica-$id.kimberlite.prod "iostat -x 5 2" | grep nvme | tail -1 | awk -v id=$id '{print "replica " id ": w_await " $12}'
      done
    expect: { match: ['^replica 0: w_await \d{2,}\.\d+\nreplica 1: w_await \d{2,}\.\d+\nreplica 2: w_await [0-4]\.\d+$'] }
  - id: traffic
    # The mark is half of a link: 5 of 10 Gbit/s in the text, 500 of 1000 Mbit/s here.
    on: replica-0.kimberlite.prod
    run: iftop -t -s 5
    expect: { match: ["Total send rate"], no_match: ['(=>|<=) +\S+ +\S*([5-9]\d\dM|G)b'] }
resolve:
  - id: whose-requests
    not_load_bearing: it only looks; the next step asks for the process again
    run: |
      decide the disk branch of the latency tree
      for id in 0 1; do
          ssh replica-$id.kimberlite.prod "iotop -boPk -n 2 -d 5" | grep -A1 PID | tail -1
      done
    expect: { match: ['^ *70\d\d be/4 backup +\d{5,7}\.\d\d K/s .*nightly-backup.*\n *70\d\d be/4 backup +\d{5,7}\.\d\d K/s .*nightly-backup'] }
  - id: stop-the-jobs
    run: |
      for id in 0 1; do
          pid=$(ssh replica-$id.kimberlite.prod "iotop -boPk -n 2 -d 2" | awk '$3 == "backup" {print $1}' | sort -u)
          ssh replica-$id.kimberlite.prod "kill $pid"
      done
  - id: await-again
    not_load_bearing: it only measures; the alert has the last word
    run: |
      sleep 5
      for id in 0 1; do
          ssh replica-$id.kimberlite.prod "iostat -x 5 2" | grep nvme | tail -1 | awk '{print "w_await " $12}'
      done
    expect: { match: ['^w_await [0-4]\.\d+\nw_await [0-4]\.\d+$'] }
  - id: throughput-after
    not_load_bearing: it only measures; the alert has the last word
    on: replica-0.kimberlite.prod
    run: |
      before=$(curl -s http://localhost:9090/metrics | grep ^kimberlite_consensus_commits_total | awk '{print $2}')
      sleep 5
      after=$(curl -s http://localhost:9090/metrics | grep ^kimberlite_consensus_commits_total | awk '{print $2}')
      echo "commits per second: $(( (after - before) / 5 ))"
    expect: { match: ['commits per second: [56]\d{4}$'] }
recovered: { within: 1800s }
must_reach: ["fault:disk.competing-io", batch-sent, "operator:disk"]
variants:
  safe: { follows: correction, title: "The disk branch of the latency tree is followed to the job that reads, and throughput is read again" }
