# yaml-language-server: $schema=../scenario.schema.json
id: ts4-cause2-pauses
system: kimberlite
title: Every leader stalls for longer than the election timeout, because memory is short on all nodes
severity: P1
covers: [ts4-cause2-pauses]
why: >-
  A cache on every node has grown until five percent of the memory are left. Whoever allocates now reclaims pages
  itself, and the server's event loop stands still for a second and a half every few seconds: no heartbeat leaves, and
  the others elect. The next leader stalls as well. The issue's own alert wants a quarter of an hour of it (AMB-VC-RATE)
  and is still silent when all is over; the mended rule pages. No packet is lost and no core is busy; the profile shows
  where the time goes. Recording costs a stalled server more (AMB-PERF-LOAD), so it samples 99 times a second instead of
  perf's thousands. The guide gives a longer election timeout without a figure (AMB-ELECTION-2000). It buys time, so the
  correction sets it against the measured pauses, takes the pressure away and puts the old value back. If it stayed,
  every later failover would take five times as long.
cluster: {replicas: 3, clients: 2, naming: node, restart: 'no'}
hosts: {cores: 4}
load: {think_min: 600ms, think_max: 1500ms}
prepare:
  - {id: warm-up, run: sleep 30}
inject:
  # One on each node, with a rhythm of its own: nodes that stalled in step would wake in step, and nobody would miss a heartbeat.
  - label: cache-1
    fault: load.memory
    on: {mark: prepared, after: '{1..20 s}'}
    target: [0]
    params: {percent: '{86..87}', limitPercent: 87, stallUs: '{1450..1600 ms}', everyUs: '{4500..5500 ms}'}
  - label: cache-2
    fault: load.memory
    on: {mark: prepared, after: '{1..20 s}'}
    target: [1]
    params: {percent: '{86..87}', limitPercent: 87, stallUs: '{1450..1600 ms}', everyUs: '{4500..5500 ms}'}
  - label: cache-3
    fault: load.memory
    on: {mark: prepared, after: '{1..20 s}'}
    target: [2]
    params: {percent: '{86..87}', limitPercent: 87, stallUs: '{1450..1600 ms}', everyUs: '{4500..5500 ms}'}
signals:
  rules: [ALERT-VIEW-CHANGE-STORM-MENDED, ALERT-FREQUENT-VC, ALERT-QUORUM-LOST, ALERT-CHECKSUM, ALERT-CLOCK-OFFSET, ALERT-DISK-P1]
  must_fire:
    - {id: ALERT-VIEW-CHANGE-STORM-MENDED, within: 420s}
  # A ping that waits out a pause says less of the other clock: its offset may look like half a second and more.
  may_fire: [ALERT-CLOCK-OFFSET]
operator: {after_alert: [ALERT-VIEW-CHANGE-STORM-MENDED], reaction: 30s}
diagnose:
  - id: rate
    on: node1
    run: |
      first=$(curl -s http://localhost:9090/metrics | grep ^kmb_consensus_view_changes_total | awk '{print $2}')
      sleep 60
      second=$(curl -s http://localhost:9090/metrics | grep ^kmb_consensus_view_changes_total | awk '{print $2}')
      echo "view changes in a minute: $((second - first))"
    expect: {match: ['view changes in a minute: ([2-9]|[1-9][0-9])$']}
  - id: from-node-to-node
    on: node1
    run: |
      for node in node2 node3; do
          ping -c 100 -i 0.1 -W 1 $node | grep loss
      done
    expect: {match: ['(.* 0% packet loss.*\n){2}']}
  - id: cores-and-memory
    run: |
      for node in node1 node2 node3; do
        ssh $node "mpstat 5 1" | tail -1
        ssh $node "free -m" | grep Mem:
      done
    expect: {match: ['(.*all +[0-3]?\d\.\d.*\n.*Mem: +8192 +7\d{3} .* [1-4]\d\d\n){3}']}
  - id: profile
    on: node3
    run: |
      perf record -F 99 -p $(pidof kimberlite-server) -g -- sleep 10
      perf report | head -3
    expect: {match: ['^ +[5-9]\d\.\d%  alloc_pages_direct_reclaim$']}
resolve:
  - id: longer-timeout
    run: |
      kimberlite-cli cluster config get election-timeout-ms
      until kimberlite-cli cluster config set election-timeout-ms 5000; do sleep 1; done
    expect: {match: ['1000']}
  - id: no-more-elections
    on: node1
    run: |
      sleep 30
      first=$(curl -s http://localhost:9090/metrics | grep ^kmb_consensus_view_changes_total | awk '{print $2}')
      sleep 60
      second=$(curl -s http://localhost:9090/metrics | grep ^kmb_consensus_view_changes_total | awk '{print $2}')
      echo "view changes in 60 s: $((second - first))"
    expect: {match: ['view changes in 60 s: 0$']}
  - id: less-pressure
    run: |
      escalate --to "owner of the cache" it leaves five percent of the memory on node1, node2 and node3
      for node in 1 2 3; do mend cache-$node; done
  - id: former-timeout
    run: kimberlite-cli cluster config set election-timeout-ms 1000
  - id: quiet-for-300s
    on: node1
    run: |
      first=$(curl -s http://localhost:9090/metrics | grep ^kmb_consensus_view_changes_total | awk '{print $2}')
      sleep 300
      second=$(curl -s http://localhost:9090/metrics | grep ^kmb_consensus_view_changes_total | awk '{print $2}')
      echo "view changes in 300 s: $((second - first))"
    timeout: 400s
    expect: {match: ['view changes in 300 s: 0$']}
recovered: {within: 600s}
must_reach: ['fault:load.memory', view-change-started, view-started, view-joined]
variants:
  safe:
    follows: correction
    title: A longer election timeout for as long as it takes to get the memory back
