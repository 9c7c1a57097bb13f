id: kill-after-scale-up
system: nats
title: The stream takes writes while it grows to three replicas, and then all servers are killed
why: Those writes come after the first snapshot and bypass the Raft log, so the recovery cuts them off.
fault_phase: 15s
inject:
  - {label: rescale, fault: action.rescale, target: any-replica, on: {mark: cluster-healthy, after: 1s}}
  # Idle clients react to a burst within 50 ms, and working ones only within half a second.
  - {label: idle, fault: load.idle, target: any-replica, on: {mark: "struck:rescale", after: 500ms}, params: {forUs: 2000000}}
  # The leader takes its first snapshot about 50 ms after it has answered.
  - {label: writes, fault: load.burst, target: any-replica, on: {mark: "seen:action rescale succeeds", after: 52ms}, params: {writes: 1}}
  - {label: kill, fault: process.crash, target: all-replicas, on: {mark: "struck:writes", after: 4s}}
recovered: {within: 40s}
must_reach: [every-fault-took-effect]
