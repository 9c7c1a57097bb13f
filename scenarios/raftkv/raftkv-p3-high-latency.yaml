# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-p3-high-latency
system: raftkv
title: Slow writes with idle disks are traced to the leader's network, which is repaired
severity: P3
covers: [raftkv-p3-high-latency]
why: The section on latency knows only causes on the disk. Ping finds this one.
cluster: {replicas: 3, clients: 2, heartbeat: 200ms, election_timeout: 2s}
disk: {fsync_min: 1ms, fsync_mean: 1100us}
load: {think_min: 500ms, think_max: 1s, body_min: 16B, body_max: 32B, reads: 0%, retry: 2s}
inject:
  - label: latency
    fault: net.degrade
    on: {mark: ack, nth: 10}
    target: [0]
    params: {latencyUsMin: 60ms, latencyUsMean: 62ms}
signals: {rules: [ServiceDown], must_fire: []}
operator: {start: 12s}
diagnose:
  - id: durations
    on: node1
    run: curl -s http://localhost:8080/metrics | grep operation_duration | grep 'le="0.5"'
    expect: {match: ['operation="put"']}
  - id: iostat
    on: node1
    run: iostat -x 1 10 | awk '/^nvme/ && $21 > 20 {print "slow flushes:", $21, "ms"}'
    expect: {no_match: [slow flushes]}
  - id: ping
    on: node1
    run: ping -c 2 node2
    expect: {match: ['time=1\d\d']}
resolve:
  - id: repair
    run: |
      escalate --to "network operations"
      mend latency
recovered: {within: 1m}
must_reach: ['fault:net.degrade', cluster-formed]
properties: [INV-WRITE-LATENCY]
variants:
  safe:
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED], because: AMB-38}
      as_built_seekfix: {fails: [INV-STEP-AS-EXPECTED], because: AMB-38}
