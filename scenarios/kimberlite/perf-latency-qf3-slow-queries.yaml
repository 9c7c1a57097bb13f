# yaml-language-server: $schema=../scenario.schema.json
id: perf-latency-qf3-slow-queries
system: kimberlite
title: 'Quick fix 3: runaway queries are found by their duration and killed, short ones go on'
severity: P1
covers: [perf-latency-qf3-slow-queries]
why: >-
  A dozen analytical statements that run for minutes share the leader with the short ones of the product. The quick fix asks for
  everything above 100 ms and kills it. What it must not do is harm the short ones: they stay below the limit as soon as the
  long ones are gone, so the list is read again, after a minute, and has to be empty, and the short statements are still answered at the end.
cluster: {replicas: 3, clients: 3, restart: 'no'}
hosts: {cores: 2, event_cpu: 2ms, quantum: 12ms, credit: 6ms}
load: {think_min: 400ms, think_max: 1200ms}
prepare:
  - {id: warm-up, run: sleep 30}
inject:
  - label: lookup
    fault: load.query
    on: {mark: prepared}
    target: [0]
    params: {sessions: 2, scanUs: '{3..6 ms}', thinkUs: '{1..2 s}'}
  - label: analytics
    fault: load.query
    on: {mark: prepared, after: '{5..20 s}'}
    target: [0]
    params: {sessions: '{11..14}', scanUs: '{20..40 s}', thinkUs: 500ms}
signals:
  rules: [ALERT-LATENCY, ALERT-LAG-P1, ALERT-VIEW-CHANGE-STORM-MENDED, ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-CLOCK-OFFSET, ALERT-CHECKSUM, ALERT-DISK-P1]
  must_fire:
    - {id: ALERT-LATENCY, within: 180s}
operator: {after_alert: [ALERT-LATENCY], reaction: 10s}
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
    expect: {match: ['(19\d|200)\.\d +\d+\.\d +\S+ kimberlite-serv']}
resolve:
  - id: slow-queries
    run: kimberlite-cli query slow-queries --threshold-ms 100
    expect: {match: ['(q-0-\d+ +0 +\d{4,} .*analytics .*\n){10}']}
  - id: kill
    run: |
      for id in $(kimberlite-cli query slow-queries --threshold-ms 100 --top 20 | grep ^q- | awk '{print $1}'); do
        kimberlite-cli query kill $id
      done
    expect: {match: ['(killed: q-0-\d+\n){11}']}
  - id: list-is-empty
    run: |
      sleep 70
      kimberlite-cli query slow-queries --threshold-ms 100
      curl -s http://replica-0.kimberlite.prod:9090/metrics | grep -E 'latency_seconds{quantile="0.99"|method="query",status="ok"'
    expect: {match: ['quantile="0.99"} 0\.0[0-4]', 'status="ok"} [1-9]'], no_match: ['^q-']}
recovered: {within: 120s}
must_reach: ['fault:load.query', 'operator:processor', query-killed]
variants:
  safe: {}
