id: restore-snapshot
title: Both followers lose their disks, and all members are restored from a snapshot
severity: P0
loses_data: true
inject:
  - {label: reboot, fault: host.power-loss, target: majority 1, on: {mark: cluster-healthy, after: "{2..4 s}"}}
  - {label: disk, fault: disk.lost, target: majority 1, on: {mark: "struck:reboot"}}
signals:
  must_fire: [{id: EtcdNoLeader, within: 45s}]
operator: {reaction: 1s}
recovered: {within: 40s}
resolve:
  - id: save
    run: ../../RUNBOOK.md#save-a-snapshot
  - id: restore
    run: ../../RUNBOOK.md#restore-every-member
