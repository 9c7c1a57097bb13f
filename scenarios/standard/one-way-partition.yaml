# To change this incident, copy the file to scenarios/<system> in your project.
id: one-way-partition
title: The leader, and then a follower, is cut off in one direction
severity: P1
why: A healthy quorum goes on within operations.tolerates.outageMs.
fault_phase: 10m
inject:
  - label: leader
    fault: net.partition
    target: primary
    on: {mark: cluster-healthy, after: "{100..700 ms}"}
    until: {mark: second-served, nth: 2}
    params: {shape: one-way, direction: "{in | out}"}
  - label: follower
    fault: net.partition
    target: backup
    on: {mark: cluster-healthy, after_fault: leader, after: "{100..700 ms}"}
    until: {mark: second-served, nth: 4}
    params: {shape: one-way, direction: "{in | out}"}
must_reach: [every-fault-took-effect, write-during-fault]
properties: [INV-QUORUM-SERVES]
