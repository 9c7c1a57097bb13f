# yaml-language-server: $schema=../scenario.schema.json
id: perf-throughput-cpu
system: kimberlite
title: Throughput falls because the leader's cores are above 60 percent; their load is found and ended
severity: P1
covers: [perf-throughput-cpu]
why: >-
  The clients offer the runbook's target, and the cluster commits some sixty percent of what the alert asks for. Batch
  size, disk and traffic are as they should be; the leader's CPU is at 100 percent. The tree says that it should be
  under 60 and ends there (AMB-TREE-NO-ACTION). The correction goes on with the branch of the latency tree: find the
  statements, kill them, read CPU and throughput again. One operation stands for 2000 here, and the alert is the
  runbook's at that scale.
cluster: {replicas: 3, clients: 2, restart: 'no'}
hosts: {cores: 2, event_cpu: 1200us, credit: 6ms}
load: {think_min: 55ms, think_max: 95ms, reads: 0%}
prepare:
  - {id: warm-up, run: sleep 90}
inject:
  - label: analytics
    fault: load.query
    on: {mark: prepared, after: '{1..20 s}'}
    target: [0]
    params: {sessions: '{39..41}', scanUs: '{4..6 s}', thinkUs: 500ms}
signals:
  rules: [ALERT-THROUGHPUT-SCALED, ALERT-LAG-P1, ALERT-VIEW-CHANGE-STORM-MENDED, ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-CLOCK-OFFSET, ALERT-CHECKSUM, ALERT-DISK-P1]
  must_fire:
    - {id: ALERT-THROUGHPUT-SCALED, within: 240s}
  # A replica that answers late measures the clocks of its peers badly.
  may_fire: [ALERT-CLOCK-OFFSET]
operator: {after_alert: [ALERT-THROUGHPUT-SCALED], start: 200s, reaction: 30s}
diagnose:
  - id: throughput
    on: replica-0.kimberlite.prod
    run: |
      first=$(curl -s http://localhost:9090/metrics | grep ^kimberlite_consensus_commits_total | awk '{print $2}')
      sleep 60
      second=$(curl -s http://localhost:9090/metrics | grep ^kimberlite_consensus_commits_total | awk '{print $2}')
      echo "thousand operations per second: $(((second - first) * 2 / 60))"
    expect: {match: ['second: \d$']}
  - id: batch
    run: |
      kimberlite-cli cluster config get max-batch-size
      kimberlite-cli cluster status
    expect: {match: ['1000', 'leader: replica 0']}
  - id: processor
    on: replica-0.kimberlite.prod
    run: top -bn2 -w 120 | grep kimberlite-serv | tail -1; mpstat 5 1 | tail -1
    expect: {match: ['(19\d|200)\.\d +\d+\.\d +\S+ kimberlite-serv', 'all +(9\d|100)\.\d']}
  - id: disk
    on: replica-0.kimberlite.prod
    run: iostat -x 5 3 | grep nvme | tail -1 | awk '{print "w_await " $12 " ms"}'
    expect: {match: ['w_await [0-4]\.\d+ ms']}
  - id: traffic
    # The mark is half of a link: 5 of 10 Gbit/s in the text, 500 of 1000 Mbit/s here.
    on: replica-0.kimberlite.prod
    run: iftop -t -s 5
    expect: {match: ['Total send rate'], no_match: ['(=>|<=) +\S+ +\S*([5-9]\d\dM|G)b']}
resolve:
  - id: branch
    run: |
      decide the CPU branch of the latency tree
      for id in $(kimberlite-cli query slow-queries --threshold-ms 1000 --top 200 | grep ^q- | awk '{print $1}'); do
        kimberlite-cli query kill $id
      done
    expect: {match: ['(killed: q-0-\d+\n){20}']}
  - id: measured
    not_load_bearing: it only measures; the alert has the last word
    on: replica-0.kimberlite.prod
    run: |
      first=$(curl -s http://localhost:9090/metrics | grep ^kimberlite_consensus_commits_total | awk '{print $2}')
      sleep 60
      second=$(curl -s http://localhost:9090/metrics | grep ^kimberlite_consensus_commits_total | awk '{print $2}')
      echo "thousand operations per second: $(((second - first) * 2 / 60))"
      mpstat 5 1 | tail -1
    expect: {match: ['second: (4\d|5\d)$', 'all +[0-5]?\d\.\d']}
recovered: {within: 1800s}
must_reach: ['fault:load.query', 'operator:processor']
variants:
  safe:
    follows: correction
    title: The CPU branch is followed to its cause, and throughput is read again
