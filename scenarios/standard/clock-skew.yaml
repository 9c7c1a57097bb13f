# To change this incident, copy the file to scenarios/<system> in your project.
id: clock-skew
title: The clocks of the leader and of followers jump and drift
severity: P1
why: Clocks that are as wrong as operations.tolerates allows break no check of the workload.
fault_phase: 10m
inject:
  - label: leader-ahead
    fault: clock.skew
    target: primary
    on: {mark: cluster-healthy, after: "{100..700 ms}"}
    for: "{500..1000 ms}"
    params: {ms: $clockJumpMs}
  - label: follower-behind
    fault: clock.skew
    target: backup
    on: {mark: "struck:leader-ahead", after: "{0..500 ms}"}
    for: "{500..1000 ms}"
    params: {ms: -$clockJumpMs}
    voters_min: 2
  # This is the worst case for a lease. The leader is cut off, and its time passes more slowly than that of the others.
  - label: leader-slow
    fault: clock.drift
    target: primary
    on: {mark: cluster-healthy, after_fault: follower-behind, after: "{100..700 ms}"}
    until: {mark: second-served, nth: 4, after_fault: leader-cut-off}
    for: 30s
    params: {ppm: -$driftPpm}
  - label: followers-fast
    fault: clock.drift
    target: majority 1
    on: {mark: "struck:leader-slow"}
    until: {mark: second-served, nth: 4, after_fault: leader-cut-off}
    for: 30s
    params: {ppm: $driftPpm}
    voters_min: 2
  - label: reader
    fault: load.reader
    target: reacher
    on: {mark: "struck:leader-slow"}
    until: {mark: second-served, nth: 4, after_fault: leader-cut-off}
    for: 30s
  - label: leader-cut-off
    fault: net.partition
    target: reacher
    on: {mark: "struck:leader-slow", after: "{300..700 ms}"}
    until: {mark: second-served, nth: 4}
    for: 30s
    params: {shape: isolate-one}
    voters_min: 2
  - label: leader-behind
    fault: clock.skew
    target: reacher
    on: {mark: "struck:leader-cut-off", after: "{5..50 ms}"}
    until: {mark: second-served, nth: 4}
    for: 30s
    params: {ms: -$clockJumpMs}
  - label: follower-ahead
    fault: clock.skew
    target: backup
    on: {mark: "struck:leader-behind"}
    until: {mark: second-served, nth: 4}
    for: 30s
    params: {ms: $clockJumpMs}
    voters_min: 2
must_reach: [every-fault-took-effect]
