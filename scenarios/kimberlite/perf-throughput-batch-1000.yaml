# yaml-language-server: $schema=../scenario.schema.json
id: perf-throughput-batch-1000
system: kimberlite
title: max-batch-size was set to 50; batches are full at once and throughput stands at a few thousand a second
severity: P1
covers: [perf-throughput-batch-1000]
why: >-
  A batch costs two syncs and a round trip whatever is in it, and the next one is closed when it has committed. With 50 operations to
  a batch that is a few thousand a second, with 1000 more than fifty thousand, and p99 stays below 50 ms because nobody waits for
  room in the next batch any more. The remedy rests on what the number counts. The runbook means operations, and so does
  the safe variant (a guard); the configuration page means bytes. On a product that takes it for bytes, 1000 is less
  than one event of 2 KiB: the command is accepted, and after it nearly no write is taken at all (AMB-BATCH-UNITS).
cluster: { replicas: 3, clients: 2, restart: "no" }
load: { think_min: 800ms, think_max: 1600ms, body_min: 2KiB, body_max: 2KiB }
disk: { capacity: 1000GiB, fsync_min: 2500us, fsync_mean: 3ms }
batching: { offered_per_s: 56000 }
prepare:
  - { id: warm-up, run: sleep 30 }
inject:
  - label: batch-of-50
    fault: config.wrong
    on: { mark: prepared, after: "{1..20 s}" }
    target: [0]
    params: { key: max-batch-size, value: 50 }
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
  # Whoever waits for a batch of 50 waits behind many others.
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
    expect: { match: ['commits per second: [1-9]?\d{3}$'] }
  - id: batch-size
    run: kimberlite-cli cluster config get max-batch-size
    expect: { match: ["^50$"] }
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
    expect: { match: ["^true$"] }
resolve:
  - id: larger-batches
    run: kimberlite-cli cluster config set max-batch-size 1000
    expect: { match: ["max-batch-size: 50 -> 1000 .*applied on 3 of 3"] }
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
  safe: { title: "max-batch-size was set to 50; 1000 cures it where the number counts operations (a guard)" }
  literal:
    title: The same command where the product takes the number for bytes
    instruction: Runbook, Low Throughput, diagnosis 2
    grounds:
      symptoms: the throughput is below 10,000 operations a second
      assumes: The product takes max-batch-size for bytes. The runbook means operations.
    guards_off: [batch-counts-entries]
    must_reach: ["fault:config.wrong", request-refused-batch-size, "operator:larger-batches"]
    diagnose:
      - id: batch-size
        run: kimberlite-cli cluster config get max-batch-size
        expect: { match: ["^50$"] }
    resolve:
      - id: larger-batches
        run: kimberlite-cli cluster config set max-batch-size 1000
        expect: { match: ["max-batch-size: 50 -> 1000"] }
    fails: { property: INV-RECOVERS, adversary: [batch-of-50], seeds: every }
