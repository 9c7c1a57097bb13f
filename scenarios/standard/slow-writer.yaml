# To change this incident, copy the file to scenarios/<system> in your project.
id: slow-writer
title: A write reaches the store only after an object of its sender has been deleted
severity: P1
why: The collector must spare an object that a slow write is about to name.
fault_phase: 3m
# One operation of a log is often several writes, so the faults take the first, the second and a later one.
inject:
  - label: first
    fault: outside.hold-for-delete
    target: all-replicas
    on: {mark: cluster-healthy, after: "{100..700 ms}"}
    params: {nth: 1, ms: 15000}
  - label: second
    fault: outside.hold-for-delete
    target: all-replicas
    on: {mark: cluster-healthy, after_fault: first, after: "{100..700 ms}"}
    params: {nth: 2, ms: 15000}
  - label: later
    fault: outside.hold-for-delete
    target: all-replicas
    on: {mark: cluster-healthy, after_fault: second, after: "{100..700 ms}"}
    params: {nth: "{3..6}", ms: 15000}
must_reach: [every-fault-took-effect]
