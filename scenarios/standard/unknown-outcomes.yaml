# To change this incident, copy the file to scenarios/<system> in your project.
id: unknown-outcomes
title: Writes to the store take effect, but their senders cannot know that
severity: P1
why: An error or a timeout says nothing about the outcome of a write.
fault_phase: 3m
# One operation of a log is often several writes, so each fault chooses among the next four.
inject:
  - label: reset
    fault: outside.reset-after
    target: all-replicas
    on: {mark: cluster-healthy, after: "{100..700 ms}"}
    params: {what: writes, nth: "{1..4}"}
  - label: late-answer
    fault: outside.slow
    target: all-replicas
    on: {mark: cluster-healthy, after_fault: reset, after: "{100..700 ms}"}
    params: {what: writes, nth: "{1..4}", ms: 10000}
  - label: cut-answer
    fault: outside.partial
    target: all-replicas
    on: {mark: cluster-healthy, after_fault: late-answer, after: "{100..700 ms}"}
    params: {what: writes, nth: "{1..4}"}
  - label: late-request
    fault: outside.slow-before
    target: all-replicas
    on: {mark: cluster-healthy, after_fault: cut-answer, after: "{100..700 ms}"}
    params: {what: writes, nth: "{1..4}", ms: 10000}
  - label: resets
    fault: outside.reset-after
    target: all-replicas
    on: {mark: cluster-healthy, after_fault: late-request, after: "{100..700 ms}"}
    params: {what: writes, nth: "{1..4}", times: 4}
must_reach: [every-fault-took-effect]
