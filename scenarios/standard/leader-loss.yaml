# To change this incident, copy the file to scenarios/<system> in your project.
id: leader-loss
title: The leader's host goes down
severity: P1
why: A healthy quorum goes on within operations.tolerates.outageMs.
fault_phase: 10m
inject:
  - label: leader-down
    fault: host.down
    target: primary
    on: {mark: cluster-healthy, after: "{100..700 ms}"}
    until: {mark: second-served, nth: 2}
must_reach: [every-fault-took-effect, write-during-fault]
properties: [INV-QUORUM-SERVES]
