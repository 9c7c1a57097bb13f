# Corrections of the rules in alerts.yml, with the same windows.
groups:
  - name: raftkv_critical_mended
    interval: 30s
    rules:
      # The runbook's rule cannot see two leaders (AMB-36).
      - alert: RaftNoLeaderMended
        expr: absent(raftkv_raft_is_leader == 1) or count(raftkv_raft_is_leader == 1) != 1
        for: 1m
        labels: {severity: critical}
      # Without the sums each 5xx series is divided by itself (AMB-37).
      - alert: HighErrorRateMended
        expr: >-
          sum by (instance) (rate(kvstore_http_requests_total{status=~"5.."}[5m]))
          / sum by (instance) (rate(kvstore_http_requests_total[5m])) > 0.05
        for: 5m
        labels: {severity: critical}

  - name: raftkv_warning_mended
    interval: 1m
    rules:
      # Without the rate it is the quantile of the process's whole life (AMB-38).
      - alert: HighWriteLatencyMended
        expr: >-
          histogram_quantile(0.99,
          sum by (instance, le) (rate(kvstore_storage_operation_duration_seconds_bucket{operation="put"}[5m]))) > 0.1
        for: 5m
        labels: {severity: warning}
      # As for the errors (AMB-39).
      - alert: LowCacheHitRateMended
        expr: >-
          sum by (instance) (rate(kvstore_storage_operations_total{operation="get",status="cache_hit"}[5m]))
          / sum by (instance) (rate(kvstore_storage_operations_total{operation="get"}[5m])) < 0.2
        for: 10m
        labels: {severity: warning}
