# yaml-language-server: $schema=../scenario.schema.json
id: perf-latency-cpu-queries
system: kimberlite
title: Expensive queries take the cores of the leader; they are found and killed
severity: P1
covers: [perf-latency-cpu-queries]
why: >-
  A score of statements scan their table on the leader, over and over. Its two cores have ten times the work that they can do, so
  the server's event loop waits for a core a dozen times in one write, and commits take longer than 100 ms. Disk, network and
  size of the cluster are well, so the tree ends in its last branch. The list of slow queries names the statements; an
  application whose statement is killed gets an error and does not repeat it.
cluster: {replicas: 3, clients: 3, restart: 'no'}
hosts: {cores: 2, event_cpu: 1200us, credit: 6ms}
load: {think_min: 400ms, think_max: 1200ms}
prepare:
  - {id: warm-up, run: sleep 30}
inject:
  - label: report
    fault: load.query
    on: {mark: prepared, after: '{1..20 s}'}
    target: primary
    params: {sessions: '{20..24}', scanUs: '{350..450 ms}', thinkUs: '{20..60 ms}'}
signals:
  rules: [ALERT-LATENCY, ALERT-LAG-P1, ALERT-VIEW-CHANGE-STORM-MENDED, ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-CLOCK-OFFSET, ALERT-CHECKSUM, ALERT-DISK-P1]
  must_fire:
    - {id: ALERT-LATENCY, within: 180s}
operator: {after_alert: [ALERT-LATENCY], reaction: 30s}
diagnose:
  - id: disk
    on: replica-0.kimberlite.prod
    run: iostat -x 5 3 | grep nvme | tail -1 | awk '{print "w_await " $12 " ms"}'
    expect: {match: ['w_await \d\.\d+ ms']}
  - id: network
    on: replica-0.kimberlite.prod
    run: ping -c 20 -i 0.2 replica-1 | tail -2
    expect: {match: [' 0% packet loss.*\nrtt .* = [\d.]+/[0-4]\.\d+/']}
  - id: size
    run: kimberlite-cli cluster status
    expect: {match: ['leader: replica 0', 'quorum: available \(3 of 3']}
  - id: processor
    run: |
      for id in 0 1 2; do
        echo "replica $id: $(ssh replica-$id.kimberlite.prod "top -bn2 -w 120" | grep kimberlite-serv | tail -1)"
      done
    expect: {match: ['replica 0: .* [12]\d\d\.\d +\d+\.\d +\S+ kimberlite-serv\nreplica 1: .* 1?\d\.\d +\d+\.\d +\S+ kimberlite-serv\nreplica 2: .* 1?\d\.\d +\d+\.\d +\S+ kimberlite-serv'], no_match: ['other-work']}
resolve:
  - id: slow-queries
    run: kimberlite-cli query slow-queries --threshold-ms 100 --top 30
    expect: {match: ['(q-0-\d+ +0 +[1-9]\d{3,} .*report .*\n){20}']}
  - id: kill
    run: |
      while [ "$(kimberlite-cli query slow-queries --threshold-ms 100 | grep -c '^q-')" != 0 ]; do
        for id in $(kimberlite-cli query slow-queries --threshold-ms 100 --top 20 | grep ^q- | awk '{print $1}'); do
          kimberlite-cli query kill $id
        done
      done
    expect: {match: ['killed: q-0-\d+']}
  - id: fast-again
    run: |
      sleep 90
      curl -s http://replica-0.kimberlite.prod:9090/metrics | grep 'latency_seconds{quantile="0.99"}'
      ssh replica-0.kimberlite.prod "top -bn2 -w 120" | grep kimberlite-serv | tail -1
    expect: {match: ['quantile="0.99"} 0\.0[0-4]', ' 1?\d\.\d +\d+\.\d +\S+ kimberlite-serv']}
recovered: {within: 300s}
must_reach: ['fault:load.query', 'operator:processor', query-killed]
variants:
  safe: {}
