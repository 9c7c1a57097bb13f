# To change this incident, copy the file to scenarios/<system> in your project.
id: stale-writer
title: A write of the leader reaches the store after another node has taken over
severity: P1
why: The store must reject what a former leader writes, or the log must ignore it.
fault_phase: 3m
# One operation of a log is often several writes, so the faults take the first, the second and a later one.
inject:
  - label: first
    fault: outside.hold-for-rival
    target: primary
    on: {mark: cluster-healthy, after: "{100..700 ms}"}
    params: {nth: 1, ms: 30000}
  - label: second
    fault: outside.hold-for-rival
    target: primary
    on: {mark: cluster-healthy, after_fault: first, after: "{100..700 ms}"}
    params: {nth: 2, ms: 30000}
  - label: later
    fault: outside.hold-for-rival
    target: primary
    on: {mark: cluster-healthy, after_fault: second, after: "{100..700 ms}"}
    params: {nth: "{3..6}", ms: 30000}
must_reach: [every-fault-took-effect, rival-has-written]
