# yaml-language-server: $schema=../scenario.schema.json
id: perf-throughput-qf1-batching
system: kimberlite
title: Somebody switched batching off; every small write pays for a sync and a round trip of its own
severity: P1
covers: [perf-throughput-qf1-batching]
why: >-
  More than fifty thousand small writes a second are offered, and the leader commits a few hundred: each goes through the serialising thread, two
  syncs and a round trip alone. CPU, disk and network are all idle, which is how this cause looks, and the setting says
  so when it is asked. The first quick fix switches batching on again; throughput is above the target of 50000 a second
  within seconds, and p99 below 50 ms. The load is carried by entries that stand for many operations of clients that are
  not simulated one by one; what limits them is the real queue of the leader.
cluster: { replicas: 3, clients: 2, restart: "no" }
load: { think_min: 800ms, think_max: 1600ms, body_min: 2KiB, body_max: 2KiB }
disk: { capacity: 1000GiB, fsync_min: 2500us, fsync_mean: 3ms }
batching: { offered_per_s: 56000 }
prepare:
  - { id: warm-up, run: sleep 30 }
inject:
  - label: batching-off
    fault: config.wrong
    on: { mark: prepared, after: "{1..20 s}" }
    target: [0]
    params: { key: batching-enabled, value: 0 }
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
  # Whoever waits for a batch of one waits behind all others.
  may_fire: [ALERT-LATENCY]
operator: { after_alert: [ALERT-THROUGHPUT], reaction: 10s }
diagnose:
  - id: throughput
    on: replica-0.kimberlite.prod
    run: |
      before=$(curl -s http://localhost:9090/metrics | grep ^kimberlite_consensus_commits_total | awk '{print $2}')
      sleep 5
      after=$(curl -s http://localhost:9090/metrics | grep ^kimberlite_consensus_commits_total | awk '{print $2}')
      echo "commits per second: $(( (after - before) / 5 ))"
    expect: { match: ['commits per second: \d{2,3}$'] }
  - id: batch-size
    run: kimberlite-cli cluster config get max-batch-size
    expect: { match: ["^1000$"] }
  - id: cpu
    on: replica-0.kimberlite.prod
    run: top -bn2 -w 120 | grep kimberlite-serv | tail -1
    expect: { match: ['kimberl\+ .* [RS] +[1-5]?\d\.\d'] }
  - id: disk
    on: replica-0.kimberlite.prod
    run: iostat -x 3 2 | grep nvme | tail -1 | awk '{print "w_await " $12 " ms"}'
    expect: { match: ['w_await [0-4]\.\d\d ms'] }
  - id: traffic
    # The mark is half of a link: 5 of 10 Gbit/s in the text, 500 of 1000 Mbit/s here.
    on: replica-0.kimberlite.prod
    run: iftop -t -s 5
    expect: { match: ["Total send rate"], no_match: ['(=>|<=) +\S+ +\S*([5-9]\d\dM|G)b'] }
  - id: batching
    run: kimberlite-cli cluster config get batching-enabled
    expect: { match: ["^false$"] }
resolve:
  - id: enable
    run: kimberlite-cli cluster config set batching-enabled true
    expect: { match: ["batching-enabled: false -> true .*applied on 3 of 3"] }
  - id: throughput-after
    # The summary's p99 looks back a minute, as long as the target; the buckets tell it of these five seconds.
    on: replica-0.kimberlite.prod
    run: |
      sleep 8
      curl -s http://localhost:9090/metrics > /tmp/before
      sleep 5
      curl -s http://localhost:9090/metrics > /tmp/after
      before=$(grep ^kimberlite_consensus_commits_total /tmp/before | awk '{print $2}')
      after=$(grep ^kimberlite_consensus_commits_total /tmp/after | awk '{print $2}')
      echo "commits per second: $(( (after - before) / 5 ))"
      fast=$(grep '^kmb_write_duration_seconds_bucket{le="0.05"}' /tmp/before | awk '{print $2}')
      fast_after=$(grep '^kmb_write_duration_seconds_bucket{le="0.05"}' /tmp/after | awk '{print $2}')
      all=$(grep ^kmb_write_duration_seconds_count /tmp/before | awk '{print $2}')
      all_after=$(grep ^kmb_write_duration_seconds_count /tmp/after | awk '{print $2}')
      echo "50 ms and slower: $(( 1000 - (fast_after - fast) * 1000 / (all_after - all) )) permille"
    expect: { match: ['commits per second: [56]\d{4}$', '50 ms and slower: \d permille$'] }
recovered: { within: 60s }
must_reach: ["fault:config.wrong", batch-sent, "operator:batching"]
variants:
  safe: {}
