# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-mon-key-queries
system: raftkv
title: The five key queries, summed before they divide, agree with the log of requests
severity: P4
covers: [raftkv-mon-key-queries]
why: Each answer is compared with a figure that is computed from the requests and the disk, without any metric.
cluster: {replicas: 3, clients: 1, heartbeat: 1s, election_timeout: 5s}
settings: {keyCount: 10, cacheSizeMax: 5}
load: {think_min: 500ms, think_max: 1s, body_min: 16B, body_max: 32B, reads: 70%}
inject:
  - {label: first-error, fault: disk.write-error, on: {mark: ack, nth: 4}, target: [0], params: {zone: wal, count: 1}}
  - {label: io-errors, fault: disk.write-error, on: {mark: ack, nth: 150}, target: [0], params: {zone: wal, count: 60}}
signals: {rules: [ServiceDown], must_fire: []}
operator: {start: 5m30s}
diagnose: []
resolve:
  - id: operations
    run: report operations-per-second $(kv-query 'rate(kvstore_storage_operations_total[5m])' | jq -s add)
  - id: latency
    run: |
      report put-p99-seconds $(kv-query 'histogram_quantile(0.99,
        rate(kvstore_storage_operation_duration_seconds_bucket{operation="put"}[5m]))')
  - id: wal
    run: report wal-mb $(kv-query 'raftkv_wal_size_bytes / 1024 / 1024' | jq -s max)
  - id: wal-files
    on: node1
    run: report wal-mb $(cat /var/lib/raftkv/*.wal | wc -c | jq '. / 1048576')
  - id: hits
    run: |
      report hit-share $(kv-query 'sum(rate(kvstore_storage_operations_total{operation="get",status="cache_hit"}[5m]))
        / sum(rate(kvstore_storage_operations_total{operation="get"}[5m]))')
  - id: errors
    run: |
      report error-share $(kv-query 'sum(rate(kvstore_http_requests_total{status=~"5.."}[5m]))
        / sum(rate(kvstore_http_requests_total[5m]))')
recovered: {within: 7m}
must_reach: ['fault:disk.write-error', wal-write-failed]
properties: [INV-OBS]
variants:
  safe:
    in:
      as_built: {fails: [INV-OBS], because: AMB-37 AMB-38 AMB-40}
      as_built_seekfix: {fails: [INV-OBS], because: AMB-37 AMB-38 AMB-40}
  literal:
    title: As written, the error rate divides a series by itself and gives 1 (AMB-37, AMB-39)
    instruction: Key Queries, Error Rate
    grounds:
      symptoms: none
      printed: |
        rate(kvstore_http_requests_total{status=~"5.."}[5m]) /
        rate(kvstore_http_requests_total[5m])
      # The runbook prints a bare query, which needs a command around it.
      names: {'rate(kvstore_http_requests_total{': "kv-query ' rate(kvstore_http_requests_total{", 'total[5m])': "total[5m]) ' | tee answer"}
      observers: [true-share, read-off]
      cites:
        - >-
          Prometheus, Operators, Vector matching
          (https://prometheus.io/docs/prometheus/latest/querying/operators/#vector-matching). A division pairs the series that
          have exactly the same labels.
      happens: >-
        The query divides each 5xx series by itself. It shows an error rate of 100 % as soon as any request fails, whatever
        the true rate is.
      correction: |
        sum(rate(kvstore_http_requests_total{status=~"5.."}[5m])) / sum(rate(kvstore_http_requests_total[5m]))
    resolve:
      - id: true-share
        run: |
          kv-query 'sum(rate(kvstore_http_requests_total{status=~"5.."}[5m])) / sum(rate(kvstore_http_requests_total[5m]))'
      - id: errors
        run: |
          kv-query '
            rate(kvstore_http_requests_total{status=~"5.."}[5m]) /
            rate(kvstore_http_requests_total[5m])
          ' | tee answer
      - id: read-off
        run: report error-share $(head -1 answer)
    fails: {property: INV-OBS, adversary: [io-errors], seeds: every}
    in:
      as_built: {fails: [INV-OBS], because: AMB-38}
      as_built_seekfix: {fails: [INV-OBS], because: AMB-38}
