# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-ts-cache-add-ttl
system: raftkv
title: The cache gets its TTL together with the room that it lacks
severity: P4
covers: [raftkv-ts-cache-add-ttl]
why: A TTL bounds how old an entry gets. It can only take entries away.
cluster: {replicas: 1, clients: 1}
settings: {scale: 1000, cacheSizeMax: 10, keyCount: 5}
load: {think_min: 3s, think_max: 5s, body_min: 16B, body_max: 32B, reads: 90%}
prepare:
  - id: fill
    run: sleep 1; kv-load -n 50 -c 50 --prefix k node1
inject:
  - {label: scan, fault: load.keys, on: {mark: prepared}, target: all client, params: {pattern: cyclic, keys: 50}}
signals:
  rules: [LowCacheHitRateMended]
  must_fire: [{id: LowCacheHitRateMended, within: 12m}]
  blind_in: [as_built, as_built_seekfix]
operator: {after_alert: [LowCacheHitRateMended], reaction: 10s, start: 5m}
diagnose:
  - id: hit-rate
    on: node1
    run: curl -s http://localhost:8080/stats | jq -e '.cache.hit_rate < 20'
resolve:
  - id: ttl-and-size
    on: node1
    run: |
      set -e
      sed -i 's|^  ttl:.*|  ttl: 1h|; s|^  max_size:.*|  max_size: 100000|' /etc/raftkv/config.yaml
      systemctl restart raftkv
      kv-wait localhost
recovered: {within: 15m}
must_reach: ['fault:load.keys', cache-evicted]
properties: [INV-HIT-RATE]
variants:
  safe:
    in:
      as_built: passes
      as_built_seekfix: passes
  literal:
    title: A TTL of 1h alone raises no hit rate (AMB-46)
    instruction: Low Cache Hit Rate, solution 2
    grounds:
      symptoms: the hit rate is below 20 %
      checks: [{step: hit-rate}]
      departs: The operator leaves out solution 1, a larger cache, which repairs this incident.
    resolve:
      - id: ttl
        on: node1
        run: |
          set -e
          sed -i 's|^  ttl:.*|  ttl: 1h|' /etc/raftkv/config.yaml
          systemctl restart raftkv
          kv-wait localhost
    fails: {property: INV-HIT-RATE, adversary: [scan], seeds: every}
    in:
      as_built: {fails: [INV-HIT-RATE], because: as in intended}
      as_built_seekfix: {fails: [INV-HIT-RATE], because: as in intended}
