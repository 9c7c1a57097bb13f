# The eight rules of RaftKV's runbook with its expressions and windows, also where they are wrong: see alerts-mended.yml.
groups:
  - name: raftkv_critical
    interval: 30s
    rules:
      - alert: RaftNoLeader
        expr: absent(raftkv_raft_is_leader == 1)
        for: 1m
        labels: {severity: critical}
        annotations: {summary: 'no node says that it leads'}
      - alert: HighErrorRate
        expr: rate(kvstore_http_requests_total{status=~"5.."}[5m]) / rate(kvstore_http_requests_total[5m]) > 0.05
        for: 5m
        labels: {severity: critical}
        annotations: {summary: '{{ $labels.instance }} answers over 5 % of its requests with 5xx'}
      - alert: DiskSpaceCritical
        expr: raftkv_wal_size_bytes > 10737418240
        for: 5m
        labels: {severity: critical}
        annotations: {summary: 'the WAL of {{ $labels.instance }} is over 10 GiB'}
      - alert: ServiceDown
        expr: up{job="raftkv"} == 0
        for: 2m
        labels: {severity: critical}
        annotations: {summary: '{{ $labels.instance }} answers no scrape'}

  - name: raftkv_warning
    interval: 1m
    rules:
      - alert: HighWriteLatency
        expr: histogram_quantile(0.99, kvstore_storage_operation_duration_seconds_bucket{operation="put"}) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations: {summary: 'puts on {{ $labels.instance }} take over 100 ms'}
      - alert: LowCacheHitRate
        expr: >-
          rate(kvstore_storage_operations_total{operation="get",status="cache_hit"}[5m])
          / rate(kvstore_storage_operations_total{operation="get"}[5m]) < 0.2
        for: 10m
        labels: {severity: warning}
        annotations: {summary: 'under a fifth of the reads on {{ $labels.instance }} hit the cache'}
      - alert: HighWALSegmentCount
        expr: raftkv_wal_segments_total > 100
        for: 15m
        labels: {severity: warning}
        annotations: {summary: '{{ $labels.instance }} has {{ $value }} WAL segments'}
      - alert: RaftLogGrowing
        expr: raftkv_raft_log_entries_total > 50000
        for: 30m
        labels: {severity: warning}
        annotations: {summary: 'the Raft log of {{ $labels.instance }} has {{ $value }} entries'}
