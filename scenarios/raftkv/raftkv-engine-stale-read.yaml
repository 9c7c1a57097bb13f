# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-engine-stale-read
system: raftkv
title: A read that must be fresh asks for consistency, and the deposed leader refuses it
severity: P3
covers: [raftkv-engine-stale-read]
why: A plain read is answered from the state of any node, however old. Only a header hints at that.
cluster: {replicas: 3, clients: 2, heartbeat: 200ms}
load: {think_min: 500ms, think_max: 1s, body_min: 16B, body_max: 32B}
prepare:
  - id: price
    run: sleep 6; curl -fsS -X PUT node1:8080/keys/price -d old
inject:
  - {label: partition, fault: net.partition, on: {mark: prepared}, target: [0]}
signals: {rules: [ServiceDown], must_fire: []}
operator: {start: 12s}
diagnose:
  - id: write
    run: curl -fsS -X PUT $(kv-leader):8080/keys/price -d new
  - id: stale
    run: curl -si node1:8080/keys/price
    expect: {match: ['^old$', 'X-Raft-State: (candidate|follower)']}
resolve:
  - id: read
    run: |
      curl -fs 'node1:8080/keys/price?consistent=true' > price ||
        curl -fsS "$(kv-leader):8080/keys/price?consistent=true" > price
  - id: use
    run: cat price
    expect: {match: ['^new$']}
  - id: repair
    run: |
      escalate --to "network operations"
      mend partition
recovered: {within: 1m}
must_reach: ['fault:net.partition', stale-value-served]
variants:
  safe:
    follows: correction
    in:
      as_built: {fails: [INV-RECOVERS], because: AMB-55 at the closing restart}
      as_built_seekfix: {fails: [INV-RECOVERS], because: AMB-21 AMB-22 at the closing restart, pinned: 1}
