id: etcd-14685
system: etcd
title: A node is killed during a defragmentation
why: The defragmentation commits the pending writes without their index, so the node applies them again.
fault_phase: 1m
inject:
  - {label: defrag, fault: action.defrag, target: n1, on: {mark: "call:(*storeTxnWrite).put", nth: 40}}
  - {label: kill, fault: process.crash, target: n1, on: {mark: "call:backend.defragdb"}}
must_reach: [every-fault-took-effect]
