# The reported bugs of etcd 3.4.23 that this example finds. Remove an entry to see its failure, or when your release has the fix.
version: 1
waivers:
  - scenario: etcd-swarm
    signature: INV-WORKLOAD @ watch skips a delete at its start
    reason: etcd-io/etcd#18089, a compaction at the revision of a delete drops that event
  - scenario: etcd-swarm
    signature: INV-WORKLOAD @ watch goes back
    reason: etcd-io/etcd#15271, a node that installs a snapshot repeats events
