# To change this incident, copy the file to scenarios/<system> in your project.
id: disk-full
title: The leader's disk fills up, and then all disks do
severity: P1
why: No write is acknowledged and then lost. Service returns when there is space.
fault_phase: 10m
inject:
  - label: leader-full
    fault: disk.no-space
    target: primary
    on: {mark: cluster-healthy, after: "{100..700 ms}"}
    until: {mark: "struck:leader-full", after: "{500..1500 ms}"}
    for: 1m
  - label: all-full
    fault: disk.no-space
    target: all-replicas
    on: {mark: cluster-healthy, after_fault: leader-full, after: "{100..700 ms}"}
    until: {mark: "struck:restart"}
    for: 1m
  # A write that was acknowledged, and is only in memory, is lost here.
  - label: restart
    fault: host.power-loss
    target: all-replicas
    on: {mark: "struck:all-full", after: "{1000..2000 ms}"}
  # A disk that is nearly full can also take only a part of a write, or report the lack of room only at the sync.
  - label: optional-short-write
    fault: disk.short-write
    target: all-replicas
    on: {mark: cluster-healthy, after_fault: restart}
    until: {mark: write-acknowledged, after_fault: optional-short-write}
    for: 5s
    only_with: [disk.short-write, disk.fsync-error]
  - label: after-short-write
    fault: host.power-loss-at-risk
    target: all-replicas
    on: {mark: "ended:optional-short-write"}
    for: 8s
    params: {withinUs: 0}
    only_with: [disk.short-write, disk.fsync-error]
  - label: optional-failed-sync
    fault: disk.fsync-error
    target: all-replicas
    on: {mark: cluster-healthy, after_fault: after-short-write}
    for: 5s
    only_with: [disk.short-write, disk.fsync-error]
  - label: after-failed-sync
    fault: host.power-loss-at-risk
    target: all-replicas
    on: {mark: cluster-healthy, after_fault: after-short-write}
    for: 8s
    params: {withinUs: 50ms}
    only_with: [disk.short-write, disk.fsync-error]
must_reach: [every-fault-took-effect]
