# yaml-language-server: $schema=../scenario.schema.json
id: ts4-cause3-overload
system: kimberlite
title: Leaders miss their heartbeats because an import asks for more than their cores can do
severity: P1
covers: [ts4-cause3-overload]
why: >-
  An agent on every node takes both cores. The ordinary load bears it: a server that sleeps most of the time has had
  less than its fair share, so the scheduler lets it go first. Then an import writes as fast as it is answered. The
  leader uses up its share, has to wait for whole rounds of the run queue, longer than the election timeout, and the
  others elect; the load follows to the next leader. The issue's own alert wants a quarter of an hour of it
  (AMB-VC-RATE) and is still silent when all is over; the mended rule pages. No packet is lost and memory is there. The
  guide looks at node1 (AMB-NODE1-LEADER); all nodes are looked at. More voting nodes take nothing off a leader
  (AMB-ADD-NODES). The correction is the other half of the sentence, less load. A heartbeat in time needs a long
  quantum, 30 ms here: with short turns an overloaded leader is slow, and stays leader, since every prepare is a sign of
  life.
cluster: {replicas: 3, clients: 24, naming: node, restart: 'no'}
hosts: {cores: 2, quantum: 30ms, credit: 50ms}
load: {think_min: 20s, think_max: 40s, reads: 0%}
prepare:
  - {id: warm-up, run: sleep 60}
inject:
  - label: agent
    fault: load.cpu
    on: {mark: prepared, after: '{1..10 s}'}
    target: all-replicas
    params: {threads: '{76..84}'}
  - label: import
    fault: load.write
    on: {mark: 'fault:load.cpu', after: '{1..10 s}'}
    target: [3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21, 22, 23, 24, 25, 26]
    params: {thinkUs: '{10..20 ms}'}
signals:
  rules: [ALERT-VIEW-CHANGE-STORM-MENDED, ALERT-FREQUENT-VC, ALERT-CHECKSUM, ALERT-CLOCK-OFFSET, ALERT-DISK-P1]
  must_fire:
    - {id: ALERT-VIEW-CHANGE-STORM-MENDED, within: 600s}
  # A replica that waits for a core answers late and measures the clocks of its peers badly.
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
  - id: who-leads
    # A look may fall into an election.
    run: |
      until kimberlite-cli cluster status > status.txt && grep -q 'leader: replica' status.txt; do sleep 1; done
      cat status.txt
    expect: {match: ['size 3', 'leader: replica [123]']}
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
        ssh $node "top -bn2 -w 120" | grep kimberlite | tail -1
      done
    expect: {match: ['(.*all +(9\d|100)\.\d.*\n.*Mem: +8192 +\d+ .* [4-7]\d{3}\n.*kimberlite-serv\n){3}']}
resolve:
  - id: less-load
    run: |
      escalate --to "owner of the import" it writes faster than the leader can, please pause it
      mend import
      escalate --to "owner of the agent" it takes both cores of every node
      mend agent
  - id: settle
    run: sleep 60
  - id: quiet-for-300s
    on: node1
    run: |
      first=$(curl -s http://localhost:9090/metrics | grep ^kmb_consensus_view_changes_total | awk '{print $2}')
      sleep 300
      second=$(curl -s http://localhost:9090/metrics | grep ^kmb_consensus_view_changes_total | awk '{print $2}')
      echo "view changes in 300 s: $((second - first))"
      mpstat 5 1 | tail -1
    timeout: 400s
    expect: {match: ['view changes in 300 s: 0$', 'all +[0-7]?\d\.\d']}
recovered: {within: 600s}
must_reach: ['fault:load.cpu', 'fault:load.write', view-change-started, view-started, view-joined]
variants:
  safe:
    follows: correction
    title: Less load, since more voting nodes take nothing off a leader
