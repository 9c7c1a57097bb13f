id: replace-member
title: A member comes back with an empty disk, and is replaced
inject:
  - {label: reboot, fault: host.power-loss, target: n3, on: {mark: cluster-healthy, after: "{2..4 s}"}}
  - {label: disk, fault: disk.lost, target: n3, on: {mark: "struck:reboot"}}
signals:
  must_fire: [{id: EtcdMemberDown, within: 45s}]
operator: {reaction: 1s}
recovered: {within: 40s}
diagnose:
  - id: look
    run: ../../RUNBOOK.md#look-at-the-member
    expect: {match: [already been bootstrapped]}
resolve:
  - id: replace
    run: ../../RUNBOOK.md#replace-the-member
