# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-mon-key-count-capacity
system: raftkv
title: The key count grows, and is read off its gauge to plan memory
severity: P4
covers: [raftkv-mon-key-count-capacity]
why: No alert watches it, so the gauge must be right when somebody looks. A snapshot needs the memory twice.
cluster: {replicas: 3, clients: 2, heartbeat: 200ms}
load: {think_min: 500ms, think_max: 1s, body_min: 16B, body_max: 32B}
inject:
  - {label: growth, fault: load.keys, on: {mark: ack, nth: 10}, target: all client, params: {pattern: fresh}}
signals: {rules: [ServiceDown], must_fire: []}
operator: {start: 25s}
diagnose:
  - id: stats
    run: curl -s node1:8080/stats | jq -e '.store.key_count > 25'
resolve:
  - id: project
    run: |
      keys=$(curl -s node1:8080/metrics | awk '/^kvstore_storage_keys_total/ {print $2}')
      report keys $keys
      open-ticket --title "plan memory for $((2 * keys)) keys"
recovered: {within: 1m}
must_reach: ['fault:load.keys', cluster-formed]
properties: [INV-OBS]
variants:
  safe:
    in:
      as_built: {fails: [INV-OBS], because: AMB-40}
      as_built_seekfix: {fails: [INV-OBS], because: AMB-40}
