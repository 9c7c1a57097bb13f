# Expressions, hold times and groups as the project has them, for both profiles as_written.
groups:
  - name: iceberg_offload_critical
    interval: 30s
    rules:
      - alert: IcebergOffloadConsecutiveFailures
        expr: sum(increase(offload_errors_total[15m])) by (table) >= 3
        for: 5m
        labels: {id: ALERT-FAILURES, severity: critical}
        annotations:
          summary: a table has failed three times in a row
      - alert: IcebergOffloadLagCritical
        expr: offload_lag_minutes > 30
        for: 5m
        labels: {id: ALERT-LAG-CRITICAL, severity: critical}
        annotations:
          summary: a table has had no successful run for 30 minutes
      - alert: IcebergOffloadCycleTooSlow
        expr: offload_cycle_duration_seconds > 600
        for: 2m
        labels: {id: ALERT-TOO-SLOW, severity: critical}
        annotations:
          summary: the last cycle took more than 10 minutes
      - alert: IcebergOffloadWatermarkStale
        expr: (time() - watermark_timestamp_seconds) > 3600
        for: 5m
        labels: {id: ALERT-STALE, severity: critical}
        annotations:
          summary: a watermark has not moved for an hour
  - name: iceberg_offload_warning
    interval: 1m
    rules:
      - alert: IcebergOffloadLagElevated
        expr: offload_lag_minutes > 20 and offload_lag_minutes <= 30
        for: 10m
        labels: {id: ALERT-LAG-ELEVATED, severity: warning}
        annotations:
          summary: a table has had no successful run for 20 minutes
      - alert: IcebergOffloadCycleSlow
        expr: offload_cycle_duration_seconds > 300 and offload_cycle_duration_seconds <= 600
        for: 10m
        labels: {id: ALERT-SLOW, severity: warning}
        annotations:
          summary: the last cycle took 5 to 10 minutes
      - alert: IcebergOffloadSuccessRateLow
        expr: rate(offload_cycles_total{status="success"}[15m]) / rate(offload_cycles_total[15m]) < 0.95
        for: 10m
        labels: {id: ALERT-SUCCESS-RATE, severity: warning}
        annotations:
          summary: fewer than 95 % of the cycles succeed
      - alert: IcebergOffloadThroughputLow
        expr: rate(offload_rows_total[5m]) < 10000
        for: 15m
        labels: {id: ALERT-THROUGHPUT, severity: warning}
        annotations:
          summary: jobs move fewer than 10,000 rows a second
  - name: iceberg_offload_info
    interval: 5m
    rules:
      - alert: IcebergOffloadSchedulerDown
        expr: up{job="iceberg-scheduler"} == 0
        for: 2m
        labels: {id: ALERT-DOWN, severity: critical}
        annotations:
          summary: the scheduler cannot be scraped
