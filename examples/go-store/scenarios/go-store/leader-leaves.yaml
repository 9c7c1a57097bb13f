id: leader-leaves
title: The leader of two voters removes itself, just after it has been cut off
why: With LEAVES=always, it stands for election no more, and the other voter cannot win without it.
fault_phase: 1m
inject:
  - label: removal
    fault: cluster.round
    target: all-replicas
    on: {mark: cluster-healthy}
    params: {change: remove, who: leader, fromVoters: 2, meets: minority, traffic: usual}
must_reach: [every-fault-took-effect]
