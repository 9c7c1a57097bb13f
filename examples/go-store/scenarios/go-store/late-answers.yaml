id: late-answers
title: The leader hands over while all that its peers send comes late
why: With READS=verified, answers to old heartbeats confirm the old leader, which then serves a stale value.
fault_phase: 1m
inject:
  # A read must fall into a short gap, so each run tries three times.
  - label: late-1
    fault: net.degrade
    target: primary
    on: {mark: write-acknowledged, nth: 12, after: 150ms}
    for: 1s
    params: {links: peers, direction: in, latencyUsMin: 300000, latencyUsMean: 300000}
  - {label: transfer-1, fault: action.lead, target: backup, on: {mark: "struck:late-1", after: 60ms}}
  - label: late-2
    fault: net.degrade
    target: primary
    on: {mark: write-acknowledged, nth: 40, after: 150ms}
    for: 1s
    params: {links: peers, direction: in, latencyUsMin: 300000, latencyUsMean: 300000}
  - {label: transfer-2, fault: action.lead, target: backup, on: {mark: "struck:late-2", after: 60ms}}
  - label: late-3
    fault: net.degrade
    target: primary
    on: {mark: write-acknowledged, nth: 70, after: 150ms}
    for: 1s
    params: {links: peers, direction: in, latencyUsMin: 300000, latencyUsMean: 300000}
  - {label: transfer-3, fault: action.lead, target: backup, on: {mark: "struck:late-3", after: 60ms}}
must_reach: [every-fault-took-effect]
