# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-alert-low-cache-hit-rate
system: raftkv
title: The mended LowCacheHitRate pages for a scan, and the cache is enlarged
severity: P4
covers: [raftkv-alert-low-cache-hit-rate]
why: A scan over more keys than the cache holds never hits. An entry stands for a thousand.
cluster: {replicas: 1, clients: 1}
settings: {scale: 1000, cacheSizeMax: 10, keyCount: 5}
load: {think_min: 3s, think_max: 5s, body_min: 16B, body_max: 32B, reads: 90%}
prepare:
  - id: fill
    run: sleep 1; kv-load -n 50 -c 50 --prefix k node1
inject:
  - {label: scan, fault: load.keys, on: {mark: prepared}, target: all client, params: {pattern: cyclic, keys: 50}}
signals: {rules: [LowCacheHitRateMended], must_fire: [{id: LowCacheHitRateMended, within: 675s}]}
operator: {after_alert: [LowCacheHitRateMended], reaction: 10s}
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
recovered: {within: 10m}
must_reach: ['fault:load.keys', cache-evicted]
properties: [INV-HIT-RATE]
variants:
  safe:
    in:
      as_built: {fails: [INV-ALERT-FIRES], because: AMB-38}
      as_built_seekfix: {fails: [INV-ALERT-FIRES], because: AMB-38}
  literal:
    title: As written, the hits are divided by themselves and the alert never fires (AMB-39)
    instruction: Alert Rules, LowCacheHitRate
    signals: {rules: [LowCacheHitRate], must_fire: [{id: LowCacheHitRate, within: 675s}]}
    operator: {after_alert: [LowCacheHitRate], reaction: 10s}
    fails: {property: INV-ALERT-FIRES, adversary: [scan], seeds: every}
    in:
      as_built: {fails: [INV-ALERT-FIRES], because: as in intended}
      as_built_seekfix: {fails: [INV-ALERT-FIRES], because: as in intended}
