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
must_reach: [every-fault-took-effect]
