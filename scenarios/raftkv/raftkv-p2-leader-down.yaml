# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-p2-leader-down
system: raftkv
title: The leader dies; its successor is awaited, and the old one restarted
severity: P2
covers: [raftkv-p2-leader-down]
why: Both followers must time out before either votes, which takes one to three seconds.
cluster: {replicas: 3, clients: 2, heartbeat: 100ms}
load: {think_min: 500ms, think_max: 1s, body_min: 16B, body_max: 32B}
inject:
  - {label: crash, fault: process.crash, on: {mark: 'operator:notice'}, target: [0]}
signals: {rules: [ServiceDown], must_fire: []}
operator: {start: 8s}
diagnose:
  - id: notice
    run: curl -s node1:8080/health
    expect: {code: 7}
resolve:
  - id: wait
    run: kv-leader
    expect: {match: ['node[23]']}
    timeout: 7s
  - id: restart
    run: ssh node1 "sudo systemctl restart raftkv"
recovered: {within: 1m}
must_reach: ['fault:process.crash', wal-replayed]
variants:
  safe:
    in:
      as_built: {fails: [INV-RECOVERS], because: AMB-55}
      as_built_seekfix: {fails: [INV-RECOVERS], because: AMB-21 AMB-22 at the closing restart, pinned: 1}
  literal:
    title: After the pause of 2 s there is often no leader yet (AMB-27)
    resolve:
      - id: wait
        run: sleep 2; curl http://node2:8080/cluster/leader
        expect: {match: ['node[23]:7000']}
      - id: restart
        run: ssh node1 "sudo systemctl restart raftkv"
    fails:
      property: INV-STEP-AS-EXPECTED
      adversary: [crash]
      seeds: some
      pinned: 1
      reason: the election timers are drawn
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED, INV-RECOVERS], because: as in intended or AMB-55}
      as_built_seekfix: {fails: [INV-STEP-AS-EXPECTED, INV-RECOVERS], because: as in intended or AMB-21 AMB-22 at the closing restart, pinned: 1}
