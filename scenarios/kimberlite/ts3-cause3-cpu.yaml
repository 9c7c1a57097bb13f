# yaml-language-server: $schema=../scenario.schema.json
id: ts3-cause3-cpu
system: kimberlite
title: Projecting needs more CPU than a busy node has left for it
severity: P2
covers: [ts3-cause3-cpu]
why: >-
  Clients write four times as fast as usual while a job of another team takes every core of node2. Projecting an op costs
  CPU time, and the one thread that does it gets an eighth of a core there: less than the writes ask for. Either alone would
  be no harm. There are no queries, so no lock is in the way. The guide gives more cores or fewer writes; the job is asked to
  leave, which gives the cores back, and the lag shrinks as soon as projecting is faster than writing.
cluster: {replicas: 3, clients: 2, naming: node, restart: 'no'}
hosts: {cores: 8, apply_cpu: 25ms}
load: {think_min: 800ms, think_max: 1200ms, reads: 0%}
prepare:
  - {id: warm-up, run: sleep 30}
inject:
  - label: build-job
    fault: load.cpu
    on: {mark: prepared, after: '{1..20 s}'}
    target: [1]
    params: {threads: '{62..70}'}
  - label: import
    fault: load.write
    on: {mark: 'fault:load.cpu', after: '{0..5 s}'}
    target: [3, 4]
    params: {thinkUs: '{180..220 ms}'}
signals:
  rules: [ALERT-PROJECTION-LAG, ALERT-A-PROJ, ALERT-LATENCY, ALERT-NO-LEADER, ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-CHECKSUM, ALERT-CLOCK-OFFSET, ALERT-FREQUENT-VC]
  must_fire:
    - {id: ALERT-PROJECTION-LAG, within: 900s}
  may_fire: [ALERT-A-PROJ]
operator: {after_alert: [ALERT-PROJECTION-LAG], reaction: 30s}
diagnose:
  - id: lag
    run: |
      for node in node1 node2 node3; do
        echo "$node $(curl -s http://$node:9090/metrics | grep ^kmb_projection_lag)"
      done
    expect: {match: ['node1 kmb_projection_lag \d\nnode2 kmb_projection_lag \d{3,}\nnode3 kmb_projection_lag \d$']}
  - id: no-queries
    on: node2
    run: curl -s http://localhost:9090/metrics | grep -E '^kmb_(query_duration_seconds_count|requests_total.method="query")'
    expect: {match: ['status="ok"} 0\n', 'kmb_query_duration_seconds_count 0$']}
  - id: cores
    on: node2
    run: timeout 6 mpstat -P ALL 1 || true
    expect: {match: [' all +(9\d|100)\.\d', ' 7 +(9\d|100)\.\d']}
  - id: whose-cpu
    on: node2
    run: top -bn2 -w 120 | grep -A2 PID | tail -2
    expect: {match: ['build-job\n.* kimberlite-serv|kimberlite-serv\n.*build-job']}
resolve:
  - id: owner
    run: escalate --to "owner of build-job" it takes every core of node2, please run it elsewhere
    not_load_bearing: calls the person who does the next step
  - {id: cores-back, run: mend build-job}
  - id: shrinks
    on: node2
    run: |
      first=$(curl -s http://localhost:9090/metrics | grep ^kmb_projection_lag | awk '{print $2}')
      sleep 20
      second=$(curl -s http://localhost:9090/metrics | grep ^kmb_projection_lag | awk '{print $2}')
      echo "lag falls by $((first - second))"
    expect: {match: ['lag falls by [1-9]\d+$']}
    not_load_bearing: looks only
  - id: caught-up
    on: node2
    run: |
      sleep 120
      curl -s http://localhost:9090/metrics | grep ^kmb_projection_lag
      mpstat 5 1
    expect: {match: ['kmb_projection_lag \d\n', ' all +\d?\d\.\d']}
    not_load_bearing: looks only
recovered: {within: 1800s}
must_reach: ['fault:load.cpu', 'fault:load.write', projection-backlog, 'operator:whose-cpu']
variants:
  safe: {}
