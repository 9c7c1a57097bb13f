id: replace-leader
title: The spare joins and is promoted, and then the leader is removed
fault_phase: 1m
inject:
  - {label: add, fault: action.add, target: n4, on: {mark: cluster-healthy, after: 500ms}}
  - {label: promote, fault: action.promote, target: n4, on: {mark: "seen:action add succeeds"}}
  - {label: remove, fault: action.remove, target: primary, on: {mark: "seen:action promote succeeds", after: 500ms}}
must_reach: [every-fault-took-effect]
