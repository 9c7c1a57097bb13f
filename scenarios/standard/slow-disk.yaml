# To change this incident, copy the file to scenarios/<system> in your project.
id: slow-disk
title: A follower's disk, and then the leader's, is 100 to 1,000 times slower
severity: P2
why: A healthy quorum goes on within operations.tolerates.outageMs.
fault_phase: 10m
inject:
  - label: follower
    fault: disk.slow
    target: backup
    on: {mark: cluster-healthy, after: "{100..700 ms}"}
    until: {mark: second-served, nth: 3}
    params: {factorPermille: "{100000..1000000}"}
    voters_min: 2
  - label: leader
    fault: disk.slow
    target: primary
    on: {mark: cluster-healthy, after_fault: follower, after: "{100..700 ms}"}
    until: {mark: second-served, nth: 4}
    params: {factorPermille: "{100000..1000000}"}
must_reach: [every-fault-took-effect, write-during-fault, write-on-slow-disk]
properties: [INV-QUORUM-SERVES]
