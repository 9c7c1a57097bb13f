# yaml-language-server: $schema=../scenario.schema.json
id: perf-throughput-serialisation
system: kimberlite
title: A hot function on the leader's one serialising thread; the text profiles replica 0, and replica 1 leads
severity: P1
covers: [perf-throughput-serialisation]
why: >-
  A change made one function on the way of every operation slow. It runs on one thread of the leader, so batches, syncs
  and the network wait for it, and a machine with many cores looks idle: top says 100 percent of one core, which reads
  like the CPU branch, and one thread is all that it can be. The profile shows it in a minute, if it is taken where the
  work is done: the text names replica 0, and after the last election replica 1 leads (AMB-PROFILE-LEADER), so that a
  profile of replica 0 would show an idle backup. The smallest correction asks cluster status first. There is no
  operator's cure: the profile goes to engineering with a ticket, and engineering takes the change back.
cluster: { replicas: 3, clients: 2, restart: "on-failure" }
load: { think_min: 800ms, think_max: 1600ms, body_min: 2KiB, body_max: 2KiB }
disk: { capacity: 1000GiB, fsync_min: 2500us, fsync_mean: 3ms }
batching: { offered_per_s: 56000 }
prepare:
  - id: another-leader
    run: |
      ssh replica-0.kimberlite.prod "systemctl restart kimberlite"
      sleep 40
      kimberlite-cli cluster status
    expect: { match: ["leader: replica 1", 'quorum: available \(3 of 3'] }
inject:
  - label: slow-encoder
    fault: process.slow-encoder
    on: { mark: prepared, after: "{1..20 s}" }
    target: primary
    params: { nsPerOp: "{115000..140000}" }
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
  may_fire: [ALERT-LATENCY]
operator: { after_alert: [ALERT-THROUGHPUT], reaction: 30s }
diagnose:
  - id: throughput
    on: replica-1.kimberlite.prod
    run: |
      before=$(curl -s http://localhost:9090/metrics | grep ^kimberlite_consensus_commits_total | awk '{print $2}')
      sleep 5
      after=$(curl -s http://localhost:9090/metrics | grep ^kimberlite_consensus_commits_total | awk '{print $2}')
      echo "commits per second: $(( (after - before) / 5 ))"
    expect: { match: ['commits per second: [5-9]\d{3}$'] }
  - id: batch-size
    run: |
      kimberlite-cli cluster config get max-batch-size
      kimberlite-cli cluster config get batching-enabled
    expect: { match: ["^1000\ntrue"] }
  - id: cpu
    on: replica-1.kimberlite.prod
    run: top -bn2 -w 120 | grep kimberlite-serv | tail -1
    expect: { match: ['kimberl\+ .* [RS] +(9\d|100)\.\d'] }
  - id: disk
    on: replica-1.kimberlite.prod
    run: iostat -x 3 2 | grep nvme | tail -1 | awk '{print "w_await " $12 " ms"}'
    expect: { match: ['w_await [0-4]\.\d\d ms'] }
  - id: traffic
    # The mark is half of a link: 5 of 10 Gbit/s in the text, 500 of 1000 Mbit/s here.
    on: replica-1.kimberlite.prod
    run: iftop -t -s 5
    expect: { match: ["Total send rate"], no_match: ['(=>|<=) +\S+ +\S*([5-9]\d\dM|G)b'] }
  - id: who-leads
    run: kimberlite-cli cluster status
    expect: { match: ["leader: replica 1"] }
  - id: profile
    run: kimberlite-cli debug profile --replica-id 1 --duration 60s
    expect: { match: ['hot: kimberlite::log::serialize_entry, one thread', '9\d\.\d% of one core +kimberlite::log::serialize_entry'] }
resolve:
  - id: report
    run: |
      open-ticket --title "serialize_entry takes a whole core on the leader" attached: /tmp/profile-replica-1.svg
      escalate --to "Engineering" throughput below 10K ops/s, profile attached
  - { id: change-taken-back, run: mend slow-encoder }
  - id: throughput-after
    not_load_bearing: measures what the mended release brings
    on: replica-1.kimberlite.prod
    run: |
      sleep 8
      before=$(curl -s http://localhost:9090/metrics | grep ^kimberlite_consensus_commits_total | awk '{print $2}')
      sleep 5
      after=$(curl -s http://localhost:9090/metrics | grep ^kimberlite_consensus_commits_total | awk '{print $2}')
      echo "commits per second: $(( (after - before) / 5 ))"
    expect: { match: ['commits per second: [56]\d{4}$'] }
  - id: profile-after
    not_load_bearing: looks whether the hot function is gone
    run: kimberlite-cli debug profile --replica-id 1 --duration 10s
    expect: { match: ["^no hot function"] }
gates:
  - { id: ticket, act: open-ticket, within: 30m }
recovered: { within: 1800s }
must_reach: ["fault:process.slow-encoder", batch-sent, "operator:profile"]
variants:
  safe: {follows: correction}
