# yaml-language-server: $schema=../scenario.schema.json
id: dbg-memory-ps
system: kimberlite
title: Two readings of ps show that a server's memory grows
severity: P3
covers: [dbg-memory-ps]
why: >-
  One reading of the resident memory says nothing, since a server may well be large; two show growth, and which process
  grows. The two other nodes, read the same way, stay as they are, so it is not the load.
cluster: {replicas: 3, clients: 3, naming: node, restart: 'no'}
hosts: {cores: 2}
load: {think_min: 500ms, think_max: 1500ms}
prepare:
  - {id: warm-up, run: sleep 30}
inject:
  - label: leak
    fault: load.memory
    on: {mark: prepared, after: '{1..10 s}'}
    target: [0]
    params: {owner: server, growthBytes: '{3072..6144 KiB}', limitPercent: 60}
signals:
  rules: [ALERT-VIEW-CHANGE-STORM-MENDED, ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-CHECKSUM, ALERT-CLOCK-OFFSET]
  must_fire: []
operator: {start: 60s}
diagnose:
  - id: growth
    run: |
      for node in node1 node2 node3; do
        first=$(ssh $node "ps aux | grep '[k]imberlite-server'" | awk '{print $6}')
        sleep 120
        second=$(ssh $node "ps aux | grep '[k]imberlite-server'" | awk '{print $6}')
        echo "$node: RSS grew by $(((second - first) / 1024)) MiB"
      done | tee /tmp/readings
    timeout: 10m
    expect: {match: ['node1: RSS grew by (3[4-9]\d|[4-6]\d\d|7[0-3]\d) MiB\nnode2: RSS grew by 0 MiB\nnode3: RSS grew by 0 MiB']}
  - id: which-process
    on: node1
    run: ps aux
    expect: {match: ['^kimberl\+ +\d+ +\d+\.\d +[1-4]\d\.\d +\d+ +\d+ .* kimberlite-server']}
resolve:
  - id: ticket
    run: |
      grows=$(grep -v 'by 0 MiB' /tmp/readings) && open-ticket --title "kimberlite-server on $grows" /tmp/readings
recovered: {within: 600s}
must_reach: ['fault:load.memory', 'operator:growth']
heals_alone: a reading mends nothing, and the leak fills no memory while it is read
variants:
  safe: {}
