# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-tune-lru-cache
system: raftkv
title: The cache is sized for a load of reads, and serves no expired key
severity: P4
covers: [raftkv-tune-lru-cache]
why: A larger cache keeps an entry longer, also beyond the time of its key.
cluster: {replicas: 1, clients: 1}
settings: {scale: 1000, cacheSizeMax: 10, keyCount: 5}
load: {think_min: 100ms, think_max: 200ms, body_min: 16B, body_max: 32B, reads: 90%}
prepare:
  - id: fill
    run: sleep 1; kv-load -n 50 -c 50 --prefix k node1
inject:
  - {label: scan, fault: load.keys, on: {mark: prepared}, target: all client, params: {pattern: cyclic, keys: 50}}
signals: {rules: [ServiceDown], must_fire: []}
operator: {start: 20s}
diagnose:
  - id: hit-rate
    on: node1
    run: curl -s http://localhost:8080/stats | jq -e '.cache.hit_rate < 20'
resolve:
  - id: enlarge
    on: node1
    run: |
      set -e
      sed -i 's|^  max_size:.*|  max_size: 100000|' /etc/raftkv/config.yaml
      systemctl restart raftkv
      kv-wait localhost
  - id: expiry
    run: |
      curl -fsS -X PUT 'node1:8080/keys/session?ttl=2s' -d open
      sleep 3
      curl -s node1:8080/keys/session
    expect: {match: [key not found]}
recovered: {within: 1m}
must_reach: ['fault:load.keys', cache-evicted]
properties: [INV-HIT-RATE]
variants:
  safe:
    in:
      as_built: {fails: [INV-TTL], because: AMB-69}
      as_built_seekfix: {fails: [INV-TTL], because: AMB-69}
