# To change this incident, copy the file to scenarios/<system> in your project.
id: lagging-follower
title: A follower is cut off while the others write far ahead, and is then needed for the quorum
severity: P1
why: The follower catches up, from a snapshot if need be, and has all the data afterwards.
fault_phase: 10m
inject:
  - label: cut-off
    fault: net.partition
    target: backup
    on: {mark: cluster-healthy, after: "{100..700 ms}"}
    until: {mark: burst-done, after: "{500..1500 ms}"}
    params: {shape: isolate-one}
  - label: burst
    fault: load.burst
    target: any-replica
    on: {mark: write-during-fault}
    params: {writes: $burstMax}
  - label: leader-down
    fault: host.down
    target: primary
    on: {mark: cluster-healthy, after_fault: burst, after: "{100..700 ms}"}
    until: {mark: second-served}
must_reach: [every-fault-took-effect, burst-done]
properties: [INV-QUORUM-SERVES]
