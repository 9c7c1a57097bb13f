id: etcd-13494
system: etcd
title: A follower is killed after it has saved a snapshot, and before it uses the new database
why: Its next start replaces the database, and then reads the index from the one that it has closed.
fault_phase: 2m
inject:
  - {label: away, fault: host.down, target: backup, on: {mark: cluster-healthy, after: 1s}, until: {mark: burst-done, after: 1s}}
  - {label: burst, fault: load.burst, target: primary, on: {mark: write-during-fault}, params: {writes: 5200}}
  - {label: kill, fault: process.crash, target: reacher, on: {mark: "call:etcdserver.openSnapshotBackend"}}
must_reach: [every-fault-took-effect]
