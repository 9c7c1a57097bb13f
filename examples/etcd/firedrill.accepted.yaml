# Reported bugs of etcd 3.4.23. Remove an entry to let it fail a search, or when your release has the fix.
version: 1
waivers:
  - scenario: etcd-swarm
    signature: INV-WORKLOAD @ watch skips a delete at its start
    reason: etcd-io/etcd#18089, a compaction at the revision of a delete drops that event
  - scenario: etcd-swarm
    signature: INV-WORKLOAD @ watch goes back
    reason: etcd-io/etcd#15271, a node that installs a snapshot repeats events
  - scenario: etcd-swarm
    signature: INV-NO-EXCEPTION @ crash at bbolt/tx.go:101
    detail: "panic: runtime error: invalid memory address or nil pointer dereference"
    reason: etcd-io/etcd#18810, a node crashes after a full disk has stopped a defragmentation
  - scenario: etcd-swarm
    signature: INV-WORKLOAD @ revision repeats
    circumstance: across a restart during compact
    reason: etcd-io/etcd#17780, a crash in a compaction that follows a delete lets the revision fall
  - scenario: etcd-swarm
    signature: INV-WORKLOAD @ revision repeats
    circumstance: across a restart just after compact
    reason: etcd-io/etcd#17780, a crash in a compaction that follows a delete lets the revision fall
  - scenario: etcd-swarm
    signature: INV-WORKLOAD @ revision repeats
    circumstance: without a restart
    reason: etcd-io/etcd#17780, after such a crash one node goes on counting behind the others
  - scenario: etcd-swarm
    signature: INV-WORKLOAD @ watch diverges
    circumstance: across a restart just after compact
    reason: etcd-io/etcd#17780, a crash in a compaction that follows a delete lets the revision fall
  - scenario: lagging-follower
    signature: INV-WORKLOAD @ watch goes back
    reason: etcd-io/etcd#15271, a node that installs a snapshot repeats events
  - scenario: etcd-swarm
    signature: INV-WORKLOAD @ renewal refused
    reason: etcd-io/etcd#15247, a former leader revokes leases that were renewed
