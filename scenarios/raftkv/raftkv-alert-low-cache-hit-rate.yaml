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
    grounds:
      symptoms: the hit rate is below 20 % for ten minutes
      checks: [{step: hit-rate}, {step: ten-minutes-later}]
      rule: LowCacheHitRate
      printed: |
        rate(kvstore_storage_operations_total{operation="get",status="cache_hit"}[5m]) /
        rate(kvstore_storage_operations_total{operation="get"}[5m]) < 0.2
      cites:
        - >-
          Prometheus, Operators, Vector matching
          (https://prometheus.io/docs/prometheus/latest/querying/operators/#vector-matching). A division pairs the series that
          have exactly the same labels.
      happens: >-
        The expression divides the series of cache hits by itself, so it is 1, or not a number when nothing hits. The alert
        never fires, however low the hit rate is.
      correction: |
        sum by (instance) (rate(kvstore_storage_operations_total{operation="get",status="cache_hit"}[5m]))
          / sum by (instance) (rate(kvstore_storage_operations_total{operation="get"}[5m])) < 0.2
    prepare:
      - {id: fill, run: sleep 1; kv-load -n 100 -c 50 --prefix k node1}
    inject:
      - {label: scan, fault: load.keys, on: {mark: prepared}, target: all client, params: {pattern: uniform, keys: 100}}
    signals: {rules: [LowCacheHitRate], must_fire: [{id: LowCacheHitRate, within: 20m}]}
    # No alert calls anybody, so the operator comes at a fixed time and watches.
    operator: {start: 6m}
    diagnose:
      - id: hit-rate
        on: node1
        run: curl -s http://localhost:8080/stats | jq -e '.cache.hit_rate | ., . < 20'
      - id: ten-minutes-later
        on: node1
        timeout: 15m
        run: |
          sleep 700
          curl -s http://localhost:8080/stats | jq -e '.cache.hit_rate | ., . < 20'
          kv-query 'rate(kvstore_storage_operations_total{operation="get",status="cache_hit"}[5m])
            / rate(kvstore_storage_operations_total{operation="get"}[5m])'
        expect: {match: ['^true$']}
      - {id: wait, run: sleep 4m}
    resolve: []
    fails: {property: INV-ALERT-FIRES, adversary: [scan], seeds: every}
    in:
      as_built: {fails: [INV-ALERT-FIRES], because: as in intended}
      as_built_seekfix: {fails: [INV-ALERT-FIRES], because: as in intended}
