# RaftKV's first bugs, so that a search goes on past them. The ids are those of scenarios/raftkv/ambiguities.md.
version: 1
waivers:
  - scenario: real-raftkv-swarm
    signature: INV-RECOVERS @ service-stays-down
    circumstance: printing FATAL Failed to create Raft node failed to send join
    reason: AMB-22, a member joins at every start, and exits unless node1 leads
  - scenario: real-raftkv-swarm
    signature: INV-NO-EXCEPTION @ crash at raft@v1.7.3/raft.go:1329
    reason: AMB-55, a restarted node overwrites the beginning of its log
  - scenario: real-raftkv-swarm
    signature: INV-NO-EXCEPTION @ crash at raft@v1.7.3/api.go:603
    detail: "panic: log not found"
    reason: AMB-55, the next start finds that log
