# yaml-language-server: $schema=../scenario.schema.json
id: ts3-cause1-query-load
system: kimberlite
title: So many queries on one node that its projections never get their lock
severity: P2
covers: [ts3-cause1-query-load]
why: >-
  A dashboard that everybody opened asks node2 for the same short statement all the time. Queries share the lock of the
  projections and go first, so the one writer, which builds the projections, finds it taken whenever it looks: the log goes
  on and the answers grow old. No query is long, and nothing but queries runs. The guide's check is a counter that is read
  once; a total is no rate (AMB-REQUESTS-RATE), so the smallest correction is a second reading. Its cure, fewer queries, is
  in the hands of whoever asks.
cluster: {replicas: 3, clients: 2, naming: node, restart: 'no'}
hosts: {cores: 8}
load: {think_min: 600ms, think_max: 1500ms, reads: 0%}
prepare:
  - {id: warm-up, run: sleep 30}
inject:
  - label: dashboard
    fault: load.query
    on: {mark: prepared, after: '{1..20 s}'}
    target: [1]
    params: {sessions: '{44..52}', scanUs: '{90..110 ms}', thinkUs: '{10..30 ms}', locks: 1}
signals:
  rules: [ALERT-PROJECTION-LAG, ALERT-A-PROJ, ALERT-NO-LEADER, ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-CHECKSUM, ALERT-CLOCK-OFFSET, ALERT-FREQUENT-VC]
  must_fire:
    - {id: ALERT-PROJECTION-LAG, within: 900s}
operator: {after_alert: [ALERT-PROJECTION-LAG], reaction: 30s}
diagnose:
  - id: lag
    run: |
      for node in node1 node2 node3; do
        echo "$node $(curl -s http://$node:9090/metrics | grep ^kmb_projection_lag)"
      done
    expect: {match: ['node1 kmb_projection_lag \d\nnode2 kmb_projection_lag \d{3,}\nnode3 kmb_projection_lag \d$']}
  - id: whose-cpu
    on: node2
    run: top -bn2 -w 120 | grep -A2 PID | tail -2
    expect: {match: ['[5-8]\d\d\.\d +\d+\.\d +\S+ kimberlite-serv'], no_match: [batch]}
  - id: query-rate
    on: node2
    run: |
      first=$(curl -s http://localhost:9090/metrics | grep 'kmb_requests_total{method="query",status="ok"}' | awk '{print $2}')
      sleep 60
      second=$(curl -s http://localhost:9090/metrics | grep 'kmb_requests_total{method="query",status="ok"}' | awk '{print $2}')
      echo "queries per second: $(((second - first) / 60))"
    expect: {match: ['queries per second: [2-9]\d$']}
  - id: none-is-long
    on: node2
    run: |
      grep -o 'query_duration_ms": *[0-9]*' /var/log/kimberlite/server.log | sed 's/.*: *//' | sort -n | tail -3
      grep 'projection apply backlog' /var/log/kimberlite/server.log | tail -1
    expect: {match: ['^\d{3,4}\n', 'projection apply backlog: \d{3,} entries'], no_match: ['^\d{5,}$']}
resolve:
  - id: owner
    run: escalate --to "owner of the dashboard" node2 answers it sixty times a second, please slow it down and use a cache
  - {id: fewer-queries, run: mend dashboard}
  - id: caught-up
    on: node2
    run: |
      sleep 20
      first=$(curl -s http://localhost:9090/metrics | grep 'kmb_requests_total{method="query",status="ok"}' | awk '{print $2}')
      sleep 30
      second=$(curl -s http://localhost:9090/metrics | grep 'kmb_requests_total{method="query",status="ok"}' | awk '{print $2}')
      echo "queries in 30 s: $((second - first))"
      curl -s http://localhost:9090/metrics | grep ^kmb_projection_lag
    expect: {match: ['queries in 30 s: 0\nkmb_projection_lag \d$']}
recovered: {within: 600s}
must_reach: ['fault:load.query', projection-backlog, 'operator:query-rate']
variants:
  safe: {follows: correction}
