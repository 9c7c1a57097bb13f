# yaml-language-server: $schema=../scenario.schema.json
id: perf-throughput-network
system: kimberlite
title: A copy of backups takes the leader's 10 Gbit/s, and every batch waits behind it
severity: P1
covers: [perf-throughput-network]
why: >-
  A batch needs one round trip to a backup, and the next one leaves when it has committed. Somebody copies backups from
  the leader's host to both of the others as fast as the links take them; the buffers before the links stay full, each
  batch stands a fifth of a second behind them, and of 56,000 operations a second a few thousand are committed. Batch
  size, processor and disk are as they should be; iftop shows far more than 5 of 10 Gbit/s, and whose it is. The tree
  says that it should be less and ends there (AMB-TREE-NO-ACTION). The correction goes on with the saturated link of the
  lag section: network operations are told, the copy is ended by its owner, and traffic and throughput are read again.
cluster: { replicas: 3, clients: 2, restart: "no" }
network: { bytes_per_ms: 1250000 }
load: { think_min: 800ms, think_max: 1600ms, body_min: 2KiB, body_max: 2KiB }
disk: { capacity: 1000GiB, fsync_min: 2500us, fsync_mean: 3ms }
batching: { offered_per_s: 56000 }
prepare:
  - { id: warm-up, run: sleep 30 }
inject:
  - label: copy-job
    fault: net.competing-traffic
    on: { mark: prepared, after: "{1..20 s}" }
    target: [1, 2]
    params: { fromHost: 0, bufferUs: "{180..280 ms}" }
signals:
  rules:
    - ALERT-THROUGHPUT
    - ALERT-LATENCY
    - ALERT-VIEW-CHANGE-STORM-MENDED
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
  # Whoever waits for the next batch waits for the one before it, too.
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
    expect: { match: ['commits per second: [1-9]\d{3}$'] }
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
    on: replica-0.kimberlite.prod
    run: iostat -x 3 2 | grep nvme | tail -1 | awk '{print "w_await " $12 " ms"}'
    expect: { match: ['w_await [0-4]\.\d\d ms'] }
  - id: traffic
    on: replica-0.kimberlite.prod
    run: iftop -t -s 10
    expect:
      {
        match:
          ['( +[12] replica-0\S+ +=> +\S+ +(8\.[89]|9\.\d)\dGb .*\n +replica-[12]\S+ +<=.*\n){2}'],
      }
  - id: whose
    on: replica-0.kimberlite.prod
    run: pgrep -f rsync
    expect: { match: ['^7\d\d\d$'] }
resolve:
  - id: call-the-network
    not_load_bearing: it tells people; the copy is ended by its owner
    run: escalate --to "network operations" the links of replica 0 are full of a backup copy
  - id: end-the-copy
    on: replica-0.kimberlite.prod
    run: kill $(pgrep -f rsync)
  - id: link-is-free
    not_load_bearing: it only measures; the alert has the last word
    on: replica-0.kimberlite.prod
    run: |
      sleep 10
      iftop -t -s 10
    expect: { match: ["Total send rate"], no_match: ['(=>|<=) +\S+ +\S*(4\.[7-9]|[5-9]\.\d)\dGb'] }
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
must_reach: ["fault:net.competing-traffic", batch-sent, "operator:whose"]
variants:
  safe: {follows: correction}
