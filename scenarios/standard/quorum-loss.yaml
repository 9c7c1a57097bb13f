# To change this incident, copy the file to scenarios/<system> in your project.
id: quorum-loss
title: The leader loses its quorum, and then every node is cut off
severity: P0
why: No new write is acknowledged without a quorum. Service returns with the quorum, and nothing is lost.
fault_phase: 10m
inject:
  - label: followers-down
    fault: host.down
    target: half 1
    on: {mark: cluster-healthy, after: "{100..700 ms}"}
    for: "{3..5 s}"
  - label: all-apart
    fault: net.partition
    target: all-replicas
    on: {mark: cluster-healthy, after_fault: followers-down, after: "{100..700 ms}"}
    for: "{3..5 s}"
    params: {shape: isolate-each}
    voters_min: 2
  # A leader without a quorum takes writes that it cannot commit. It comes back just as its successor is lost.
  - label: old-leader-returns
    fault: cluster.round
    target: all-replicas
    on: {mark: cluster-healthy, after_fault: all-apart}
    params: {who: short-tail, request: in-flight, link: reset, back: election, restart: "yes"}
    only_with: [net.partition]
    voters_min: 2
must_reach: [every-fault-took-effect, write-tried-without-quorum]
properties: [INV-WRITE-NEEDS-QUORUM]
