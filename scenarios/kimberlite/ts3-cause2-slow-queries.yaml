# yaml-language-server: $schema=../scenario.schema.json
id: ts3-cause2-slow-queries
system: kimberlite
title: Three reports run for two minutes each and hold the projections' lock; an index makes them short
severity: P2
covers: [ts3-cause2-slow-queries]
why: >-
  Three statements scan a large table on node2, for two minutes each, and as soon as one ends its report begins it anew.
  They are few, and five of the eight cores are idle, but one of them always holds the lock that the projections need:
  they began one after the other, so they never pause all at once. The slow query log names table and rows. The guide
  sorts that log by its fourth word (AMB-SORT-K4): lines are JSON behind a time stamp, the fourth word is no duration,
  and the table in the last line is a small one that is read all the time. The correction is to sort by the field.
  Executions that began before the index go on with their old plan, so the lag ends two minutes later.
cluster: {replicas: 3, clients: 2, naming: node, restart: 'no'}
hosts: {cores: 8}
load: {think_min: 600ms, think_max: 1500ms, reads: 0%}
prepare:
  - {id: warm-up, run: sleep 30}
inject:
  # The ordinary queries of the node: a little slower than the threshold of the log.
  - label: lookup
    fault: load.query
    on: {mark: prepared}
    target: [1]
    params: {sessions: 2, scanUs: '{150..250 ms}', thinkUs: '{2..3 s}'}
  - label: report
    fault: load.query
    on: {mark: prepared, after: '{1..20 s}'}
    target: [1]
    # None ends while the operator reads the log (330 to 347 s after the fault): its line would be the last one by accident.
    params: {sessions: 3, scanUs: '{117..125 s}', thinkUs: 1s, staggerUs: 4s, locks: 1}
signals:
  rules: [ALERT-PROJECTION-LAG, ALERT-A-PROJ, ALERT-LATENCY, ALERT-NO-LEADER, ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-CHECKSUM, ALERT-CLOCK-OFFSET, ALERT-FREQUENT-VC]
  must_fire:
    - {id: ALERT-PROJECTION-LAG, within: 1200s}
operator: {after_alert: [ALERT-PROJECTION-LAG], reaction: 30s}
diagnose:
  - id: lag
    run: |
      for node in node1 node2 node3; do
        echo "$node $(curl -s http://$node:9090/metrics | grep ^kmb_projection_lag)"
      done
    expect: {match: ['node1 kmb_projection_lag \d\nnode2 kmb_projection_lag \d{2,}\nnode3 kmb_projection_lag \d$']}
  - id: cores-are-idle
    on: node2
    run: mpstat -P ALL 5 1
    expect: {match: ['all +[34]\d\.\d', '^Average: +7 +\d\.\d\d ']}
  - id: query-rate
    on: node2
    run: |
      first=$(curl -s http://localhost:9090/metrics | grep 'kmb_requests_total{method="query",status="ok"}' | awk '{print $2}')
      sleep 60
      second=$(curl -s http://localhost:9090/metrics | grep 'kmb_requests_total{method="query",status="ok"}' | awk '{print $2}')
      echo "queries per minute: $((second - first))"
    expect: {match: ['queries per minute: [1-9]\d?$']}
  - id: slowest
    on: node2
    run: grep query_duration_ms /var/log/kimberlite/server.log | sed 's/^[^{]*//' | jq -r '"\(.query_duration_ms) \(.table) \(.rows_examined)"' | sort -n | tail -3
    expect: {match: ['^1[0-9]{5} report_events 1[0-9]{8}\n1[0-9]{5} report_events 1[0-9]{8}\n1[0-9]{5} report_events']}
resolve:
  - id: index
    run: add-index --table report_events
    expect: {match: ['index deployed: report_events']}
  - id: caught-up
    on: node2
    run: |
      sleep 180
      curl -s http://localhost:9090/metrics | grep ^kmb_projection_lag
      kimberlite-cli query slow-queries --threshold-ms 1000
    expect: {match: ['kmb_projection_lag \d\n'], no_match: [report_events]}
    not_load_bearing: looks only
recovered: {within: 900s}
must_reach: ['fault:load.query', projection-backlog, 'operator:index']
variants:
  safe:
    follows: correction
    title: The same, with the slow query log sorted by the duration
