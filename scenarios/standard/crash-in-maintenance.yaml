# To change this incident, copy the file to scenarios/<system> in your project.
id: crash-in-maintenance
title: Nodes are killed or lose power in the middle of a snapshot, a compaction or another action
severity: P1
why: A node recovers from half-done maintenance, and serves no wrong data.
fault_phase: 3m
inject:
  - label: killed
    fault: host.crash-in-maintenance
    target: any-replica
    on: {mark: cluster-healthy, after: "{100..700 ms}"}
    params: {ending: kill, nth: "{1..12}"}
  - label: leader-killed
    fault: host.crash-in-maintenance
    target: primary
    on: {mark: cluster-healthy, after_fault: killed, after: "{100..700 ms}"}
    params: {ending: kill, nth: "{1..12}"}
  - label: power-lost
    fault: host.crash-in-maintenance
    target: any-replica
    on: {mark: cluster-healthy, after_fault: leader-killed, after: "{100..700 ms}"}
    params: {ending: power-loss, nth: "{1..12}"}
must_reach: [every-fault-took-effect]
