id: power-loss-after-purge
title: The stream is purged, and then all servers lose power
why: A purge replaces the synced blocks with one that is not synced, so each replica restarts behind its own snapshot.
settings: {fileSystem: ext4, unsynced: lost}
fault_phase: 1m
inject:
  # A server takes a snapshot when it stops in order.
  - {label: stop-n1, fault: process.terminate, target: n1, on: {mark: cluster-healthy, after: 500ms}, for: 2s}
  - {label: stop-n2, fault: process.terminate, target: n2, on: {mark: cluster-healthy, after: 500ms}, for: 2s}
  - {label: stop-n3, fault: process.terminate, target: n3, on: {mark: cluster-healthy, after: 500ms}, for: 2s}
  - {label: purge, fault: load.remove, target: any-replica, on: {mark: "struck:stop-n1", after: 10s}}
  - {label: power, fault: host.power-loss, target: all-replicas, on: {mark: "struck:purge", after: 2s}}
recovered: {within: 40s}
must_reach: [every-fault-took-effect]
