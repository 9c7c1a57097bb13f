id: etcd-13766
system: etcd
title: Nodes are killed while a compaction competes with writes for their slow disks
why: A commit stores the index of an entry that still waits for the database, so the restarted node skips that entry.
fault_phase: 1m
settings: {chosen.snapshotCount: '100000', chosen.compactionBatch: '1'}
inject:
  - {label: slow, fault: disk.slow, target: all-replicas, on: {mark: ack, nth: 50}, for: 12s, params: {factorPermille: 100000}}
  - {label: compact, fault: action.compact, target: primary, on: {mark: ack, nth: 52}}
  - {label: first, fault: process.crash, target: all-replicas, on: {mark: ack, nth: 58, after: "{0..300 ms}"}}
  - {label: second, fault: process.crash, target: all-replicas, on: {mark: ack, nth: 66, after: "{0..300 ms}"}}
must_reach: [every-fault-took-effect]
