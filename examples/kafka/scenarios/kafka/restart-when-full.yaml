id: restart-when-full
title: All disks fill up, and the nodes restart before there is room
why: Recovery takes a failed write for a corrupt segment, and empties that segment.
fault_phase: 10m
settings: {chosen.snapshotBytes: 20971520}
# A controller next needs room when it begins a segment, about five seconds after its first.
inject:
  - {label: full, fault: disk.no-space, target: all-replicas, on: {mark: cluster-healthy, after: 4500ms}, for: 4500ms}
must_reach: [every-fault-took-effect]
