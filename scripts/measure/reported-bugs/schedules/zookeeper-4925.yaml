id: zookeeper-4925
system: zookeeper
title: A follower catches up, becomes the leader, and brings a third node up to date
why: The transactions that it got while catching up are missing from the log that it keeps for its followers.
fault_phase: 1m
settings: {chosen.snapCount: '100000', chosen.preAllocKiB: '65536', chosen.logFactor: '0.33'}
inject:
  # Of nodes that start together, n3 leads.
  - {label: stale, fault: host.down, target: n1, on: {mark: cluster-healthy, after: 500ms}, for: 9s}
  - {label: behind, fault: net.partition, target: n2, on: {mark: "struck:stale", after: 2s}, for: 2s, params: {shape: isolate-one}}
  - {label: burst, fault: load.burst, target: n3, on: {mark: "struck:behind", after: 10ms}, params: {writes: 5}}
  - {label: leader, fault: host.down, target: n3, on: {mark: "struck:stale", after: 8500ms}, for: 4s}
must_reach: [every-fault-took-effect]
