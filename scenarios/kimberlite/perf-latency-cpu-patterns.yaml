# yaml-language-server: $schema=../scenario.schema.json
id: perf-latency-cpu-patterns
system: kimberlite
title: Statements without an index take the leader's CPU until their table gets one
severity: P2
covers: [perf-latency-cpu-patterns]
why: >-
  The same load as with expensive queries, but the application is needed: a killed statement is a broken page. The tree says to
  optimise the pattern. With an index each execution reads a thousandth of the rows, so the same number of users asks as before
  (the counter of queries goes on) and the cores are nearly idle. It takes a deployment, so it is no quick fix.
cluster: {replicas: 3, clients: 3, restart: 'no'}
hosts: {cores: 2, event_cpu: 1200us, credit: 6ms}
load: {think_min: 400ms, think_max: 1200ms}
prepare:
  - {id: warm-up, run: sleep 30}
inject:
  - label: search
    fault: load.query
    on: {mark: prepared, after: '{1..20 s}'}
    target: [0]
    params: {sessions: '{20..24}', scanUs: '{350..450 ms}', thinkUs: '{400..600 ms}'}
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
    run: ssh replica-0.kimberlite.prod "top -bn2 -w 120" | grep kimberlite-serv | tail -1
    expect: {match: ['(1[6-9]\d|200)\.\d +\d+\.\d +\S+ kimberlite-serv']}
  - id: pattern
    run: kimberlite-cli query slow-queries --top 20
    expect: {match: ['(q-0-\d+ +0 +\d{3,} +[34]\d{5} .*FROM search_events .*\n){15}']}
resolve:
  - id: index
    run: add-index --table search_events
    expect: {match: ['index deployed: search_events']}
  - id: measured
    run: |
      sleep 90
      kimberlite-cli query slow-queries --threshold-ms 100
      curl -s http://replica-0.kimberlite.prod:9090/metrics | grep 'latency_seconds{quantile="0.99"}'
      ssh replica-0.kimberlite.prod "top -bn2 -w 120" | grep kimberlite-serv | tail -1
    expect: {match: ['quantile="0.99"} 0\.0[0-4]', ' [1-7]?\d\.\d +\d+\.\d +\S+ kimberlite-serv'], no_match: ['^q-']}
  - id: still-asked
    on: replica-0.kimberlite.prod
    run: |
      first=$(curl -s http://localhost:9090/metrics | grep 'kmb_requests_total{method="query",status="ok"}' | awk '{print $2}')
      sleep 10
      second=$(curl -s http://localhost:9090/metrics | grep 'kmb_requests_total{method="query",status="ok"}' | awk '{print $2}')
      echo "answered in 10 s: $((second - first))"
    expect: {match: ['answered in 10 s: [2-9]\d\d$']}
recovered: {within: 600s}
must_reach: ['fault:load.query', 'operator:index']
variants:
  safe: {}
