# yaml-language-server: $schema=../scenario.schema.json
id: dbg-cpu-profile
system: kimberlite
title: A CPU profile names the hot function and changes no leader
severity: P3
covers: [dbg-cpu-profile]
why: >-
  A function of the server has become slow, so each event of node1 costs seven times as much. An agent that has to run shares the
  cores, and the leader needs all but a few percent of what is its fair share. The guide samples it for half a minute and draws a
  flame graph. At perf's own rate, which the guide's command takes, sampling with call graphs adds eight percent to every event
  (AMB-PERF-LOAD): the share is used up within seconds, the leader waits for its turn like everybody, longer than the election
  timeout, and the profile has made a view change. The correction is -F 99, which costs a fortieth of that and names the function as
  well. The sampled node is the leader, because that is where the hot function runs hottest.
cluster: {replicas: 3, clients: 1, naming: node, restart: 'no'}
hosts: {cores: 2, quantum: 150ms, credit: 28ms}
load: {think_min: 5s, think_max: 7s, reads: 0%}
prepare:
  - {id: warm-up, run: sleep 30}
inject:
  - label: hot
    fault: process.hot-function
    on: {mark: prepared, after: '{1..10 s}'}
    target: [0]
    params: {cpuUs: '{1222..1230 us}'}
  - label: agent
    fault: load.cpu
    on: {mark: prepared}
    target: [0]
    params: {threads: 20}
signals:
  rules: [ALERT-VIEW-CHANGE-STORM-MENDED, ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-CHECKSUM, ALERT-CLOCK-OFFSET]
  must_fire: []
operator: {start: 60s}
diagnose:
  - id: before
    run: |
      kimberlite-cli cluster status
      ssh node1 "top -bn2 -w 120" | grep -A2 PID | tail -2
    expect: {match: ['leader: replica 1, view 0', ' (8|9)\.\d +\d+\.\d +\S+ kimberlite-serv', 'agent']}
  - id: install
    on: node1
    run: apt install linux-tools-generic
  - id: profile
    on: node1
    run: |
      perf record -F 99 -p $(pidof kimberlite-server) -g -- sleep 30
      perf report | head -3
      perf script | stackcollapse-perf.pl | flamegraph.pl > flame.svg
      grep -c rect flame.svg
    expect: {match: ['^ +[7-9]\d\.\d%  storage::checksum_bytewise$', '^[1-9]\d*$']}
  - id: flame-graph
    on: node1
    run: grep checksum_bytewise flame.svg
    expect: {match: ['kimberlite-serv;storage;checksum_bytewise [7-9]\d\.\d%']}
  - id: after
    run: kimberlite-cli cluster status
    expect: {match: ['leader: replica 1, view 0', 'quorum: available \(3 of 3']}
resolve:
  - id: ticket
    not_load_bearing: the record for engineering; the guide has no cure
    run: open-ticket --title "checksum_bytewise takes most of node1's CPU" flame.svg
recovered: {within: 600s}
must_reach: ['fault:process.hot-function', 'fault:load.cpu', 'operator:flame-graph']
heals_alone: a profile mends nothing; the hot function costs time and breaks nothing
variants:
  safe:
    title: A CPU profile at a low rate names the hot function and changes no leader
  literal:
    title: A CPU profile at perf's own rate takes the leader's share of the cores, and another one leads
    instruction: Troubleshooting, Profile CPU Usage
    grounds:
      symptoms: none
      assumes: The profiler costs 8 % of each event, and the leader has just less than that to spare. Both figures are ours.
    diagnose:
      - id: before
        run: kimberlite-cli cluster status
        expect: {match: ['leader: replica 1, view 0']}
      - id: profile
        on: node1
        run: |
          perf record -p $(pidof kimberlite-server) -g -- sleep 30
          perf script | stackcollapse-perf.pl | flamegraph.pl > flame.svg
      - id: after
        run: kimberlite-cli cluster status
        expect: {match: ['leader: replica 1, view 0', 'quorum: available \(3 of 3']}
    must_reach: ['fault:process.hot-function', 'fault:load.cpu', 'operator:profile', view-started]
    fails: {property: INV-STEP-AS-EXPECTED, adversary: [hot, agent], seeds: every}
