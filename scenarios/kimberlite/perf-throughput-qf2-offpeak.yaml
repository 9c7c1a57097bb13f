# yaml-language-server: $schema=../scenario.schema.json
id: perf-throughput-qf2-offpeak
system: kimberlite
title: Compaction without a pause takes the disks at peak hours; it is put off to the night, and the day is long
severity: P1
covers: [perf-throughput-qf2-offpeak]
why: >-
  Compaction was set to run without a pause on all three replicas. Its large requests stand in front of every write of the
  journals, and throughput at peak falls below 10000 a second. The second quick fix limits compaction to off-peak hours, and
  throughput is back at once. But a log that is not compacted grows: at peak load these disks are full in eight minutes (a thousand
  gigabytes at 50000 operations a second: in less than three hours), long before the night. The literal variant rides into the
  disk alerts that follow, and when nothing fits any more into the first alert again (AMB-OFFPEAK). The correction is a guard of the product: at 85 percent compaction runs at any hour, gently,
  in small requests with rests between them, so that throughput stays up. Scale: a disk of 16 GiB stands for one of 1000,
  and a quarter of an hour for a day; the time to recovery includes that watch.
cluster: { replicas: 3, clients: 2, restart: "no", prepare_retry: 1s, election_timeout: 3s, heartbeat: 300ms }
load: { think_min: 2s, think_max: 4s, body_min: 2KiB, body_max: 2KiB }
disk: { capacity: 16GiB, bytes_per_ms: 170000 }
batching: { offered_per_s: 18000, outstanding: 10000, max: 5000, linger: 250ms, cpu_ns_per_op: 3000 }
compaction: { at_percent: 85, poll: 5s }
prepare:
  - { id: warm-up, run: sleep 60 }
inject:
  - label: without-a-pause
    fault: config.wrong
    on: { mark: prepared, after: "{1..20 s}" }
    target: [0, 1, 2]
    params: { key: compaction, value: 1 }
signals:
  rules:
    - ALERT-THROUGHPUT
    - ALERT-REPLICA-UNHEALTHY
    - ALERT-QUORUM-LOST
    - ALERT-DISK-P3
    - ALERT-DISK-P1
    - ALERT-DISK-P0
    - ALERT-CLOCK-OFFSET
    - ALERT-CHECKSUM
    - ALERT-NO-LEADER-MENDED
  must_fire:
    - { id: ALERT-THROUGHPUT, within: 300s }
  # At 85 percent every few minutes the lowest rung is a matter of when the gauge is sampled.
  may_fire: [ALERT-DISK-P3]
operator: { after_alert: [ALERT-THROUGHPUT], reaction: 10s }
diagnose:
  - id: throughput
    on: replica-0.kimberlite.prod
    run: |
      before=$(curl -s http://localhost:9090/metrics | grep ^kimberlite_consensus_commits_total | awk '{print $2}')
      sleep 5
      after=$(curl -s http://localhost:9090/metrics | grep ^kimberlite_consensus_commits_total | awk '{print $2}')
      echo "commits per second: $(( (after - before) / 5 ))"
    expect: { match: ['commits per second: [1-9]?\d{1,3}$'] }
  - id: batch-size
    run: kimberlite-cli cluster config get max-batch-size
    expect: { match: ["^5000$"] }
  - id: cpu
    on: replica-0.kimberlite.prod
    run: top -bn2 -w 120 | grep kimberlite-serv | tail -1
    expect: { match: ['kimberl\+ .* [RS] +[1-5]?\d\.\d'] }
  - id: disk
    on: replica-0.kimberlite.prod
    run: iostat -x 5 2 | grep nvme | tail -1 | awk '{print "w_await " $12 " ms"}'
    expect: { match: ['w_await [1-9]\d+\.\d\d ms'] }
  - id: traffic
    # The mark is half of a link: 5 of 10 Gbit/s in the text, 500 of 1000 Mbit/s here.
    on: replica-0.kimberlite.prod
    run: iftop -t -s 5
    expect: { match: ["Total send rate"], no_match: ['(=>|<=) +\S+ +\S*([5-9]\d\dM|G)b'] }
  - id: what-runs
    # One look may fall between two rounds.
    run: |
      for look in 1 2 3 4 5; do
        kimberlite-cli storage compact-schedule
        sleep 2
      done
    expect: { match: ["at any hour", "replica 0: without a pause, running now"] }
resolve:
  - id: off-peak-only
    run: kimberlite-cli storage compact-schedule --off-peak-only
    expect: { match: ["regular rounds: off-peak only"] }
  - id: throughput-after
    on: replica-0.kimberlite.prod
    run: |
      sleep 15
      before=$(curl -s http://localhost:9090/metrics | grep ^kimberlite_consensus_commits_total | awk '{print $2}')
      sleep 5
      after=$(curl -s http://localhost:9090/metrics | grep ^kimberlite_consensus_commits_total | awk '{print $2}')
      echo "commits per second: $(( (after - before) / 5 ))"
    expect: { match: ['commits per second: 1[5-9]\d{3}$'] }
  - id: the-long-day
    run: sleep 900
    timeout: 30m
  - id: still-bounded
    on: replica-0.kimberlite.prod
    run: |
      df -h /var/lib/kimberlite
      journalctl -u kimberlite -n 50 --no-pager | grep compaction
      before=$(curl -s http://localhost:9090/metrics | grep ^kimberlite_consensus_commits_total | awk '{print $2}')
      sleep 10
      after=$(curl -s http://localhost:9090/metrics | grep ^kimberlite_consensus_commits_total | awk '{print $2}')
      echo "commits per second: $(( (after - before) / 10 ))"
    expect: { match: [' [1-8]?[0-9]% /var/lib/kimberlite', 'compaction started \(usage\)', 'commits per second: 1\d{4}$'] }
recovered: { within: 1200s }
must_reach: ["fault:config.wrong", batch-sent, compaction-by-usage, "operator:throughput-after"]
variants:
  safe: { title: "Regular compaction waits for the night, and 85 percent of the disk overrides that (a guard)" }
  literal:
    title: Off-peak only, whatever the disks say
    instruction: Runbook, Low Throughput, quick fix 2
    grounds:
      symptoms: the throughput is below 10,000 operations a second
      assumes: >-
        The schedule also suspends the automatic compaction at 85 % that the runbook asks for, and the disks fill within one
        peak.
    guards_off: [usage-overrides-schedule]
    must_reach: ["fault:config.wrong", batch-sent, batch-refused-no-space, "operator:off-peak-only"]
    signals:
      rules: [ALERT-THROUGHPUT, ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-DISK-P3, ALERT-DISK-P1, ALERT-DISK-P0, ALERT-CHECKSUM]
      must_fire:
        - { id: ALERT-THROUGHPUT, within: 300s }
      may_fire: [ALERT-DISK-P3, ALERT-DISK-P1, ALERT-DISK-P0]
    resolve:
      - id: off-peak-only
        run: kimberlite-cli storage compact-schedule --off-peak-only
        expect: { match: ["regular rounds: off-peak only"] }
      - id: the-long-day
        run: sleep 900
        timeout: 30m
    fails: { property: INV-ALERT-CLEARS, adversary: [without-a-pause], seeds: every }
