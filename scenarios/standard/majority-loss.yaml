# To change this incident, copy the file to scenarios/<system> in your project.
id: majority-loss
title: A majority of the machines is lost for good, and the operator recovers from the rest
severity: P0
why: The recovery keeps all that a survivor had committed. The cluster then serves, and has all its voters again.
fault_phase: 2m
loses_data: unreplicated
inject:
  # This node, which may be the leader, survives. It misses the last writes of the others.
  - label: survivor-cut-off
    fault: net.partition
    target: any-replica
    on: {mark: cluster-healthy, after: "{3000..3700 ms}"}
    until: {mark: "struck:majority-lost"}
    for: 10s
    params: {shape: isolate-one}
  - label: majority-lost
    fault: host.replaced
    target: reacher
    on: {mark: "struck:survivor-cut-off", after: "{0..2500 ms}"}
    params: {who: others}
operator: {after_fault: majority-lost, reaction: 2s}
# These are the steps under operations.recovery in your config.
resolve: $recovery
must_reach: [every-fault-took-effect]
