# To change this incident, copy the file to scenarios/<system> in your project.
id: torn-writes
title: A follower, the leader and then all nodes lose power during a write
severity: P1
why: Each node recovers from a half-written record, and serves no wrong data.
fault_phase: 10m
# These power losses seldom keep or undo a write as a whole.
settings: {unsynced: torn}
inject:
  - label: follower
    fault: host.power-loss-in-write
    target: backup
    on: {mark: cluster-healthy, after: "{100..700 ms}"}
    params: {nth: "{1..8}"}
    voters_min: 2
  - label: leader
    fault: host.power-loss-in-write
    target: primary
    on: {mark: cluster-healthy, after_fault: follower, after: "{100..700 ms}"}
    params: {nth: "{1..8}"}
  - label: all
    fault: host.power-loss-in-write
    target: all-replicas
    on: {mark: cluster-healthy, after_fault: leader, after: "{100..700 ms}"}
    params: {nth: "{1..8}"}
  # While a follower misses the writes, each copy on the other nodes counts.
  - label: follower-away
    fault: net.partition
    target: backup
    on: {mark: cluster-healthy, after_fault: all}
    for: 6s
    params: {shape: isolate-one}
    voters_min: 2
  # If the other follower answers before it syncs, a fast disk hides that: the sync ends before a client hears of the write.
  - label: optional-slow-follower
    fault: disk.slow
    target: backup 1
    on: {mark: "struck:follower-away", after: 3s}
    for: 2s
    params: {factorPermille: 30000}
    only_with: [disk.slow]
    voters_min: 2
  # This one waits for a moment at which a majority of the disks could lose an acknowledged value.
  - label: at-risk
    fault: host.power-loss-at-risk
    target: all-replicas
    on: {mark: "struck:follower-away"}
    for: 8s
    params: {withinUs: 4500ms}
must_reach: [every-fault-took-effect]
