# To change this incident, copy the file to scenarios/<system> in your project.
id: store-outage
title: The leader, and then every node, is cut off from the outside hosts
severity: P0
why: Service returns with the store, and nothing is lost.
fault_phase: 10m
inject:
  - label: leader
    fault: outside.cut-off
    target: primary
    on: {mark: cluster-healthy, after: "{100..700 ms}"}
    until: {mark: second-served, nth: 2}
    for: 30s
  - label: all
    fault: outside.cut-off
    target: all-replicas
    on: {mark: cluster-healthy, after_fault: leader, after: "{100..700 ms}"}
    for: "{5..12 s}"
must_reach: [every-fault-took-effect]
