id: nats-server-8101
system: nats
title: A server is killed while it writes a snapshot
why: Its next start takes the empty temporary file for the newest snapshot.
fault_phase: 1m
inject:
  - {label: stop, fault: process.terminate, target: backup, on: {mark: cluster-healthy, after: 1s}, for: 5s}
  - label: kill
    fault: process.crash-in-call
    target: reacher
    on: {mark: "call:(*checkpoint).InstallSnapshot", after_fault: stop}
    params: {call: write, when: before, nth: 1}
must_reach: [every-fault-took-effect]
