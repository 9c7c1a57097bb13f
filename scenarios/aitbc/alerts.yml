groups:
  # As the project deploys them, defects included: scenarios/aitbc/README.md.
  - name: deployed
    rules:
      - alert: CoordinatorDown
        expr: up{job="coordinator"} == 0
        for: 1m
        labels: {severity: critical}
      - alert: HighErrorRate
        expr: rate(marketplace_errors_total[5m]) / rate(marketplace_requests_total[5m]) > 0.1
        for: 5m
        labels: {severity: warning}
      - alert: BlockProposalStalled
        expr: (block_interval_seconds_sum / block_interval_seconds_count) > 5
        for: 1m
        labels: {severity: warning}
      - alert: BlockProposalDown
        expr: (block_interval_seconds_sum / block_interval_seconds_count) > 10
        for: 2m
        labels: {severity: critical}
      - alert: MinerErrorsDetected
        expr: miner_error_rate > 0
        for: 1m
        labels: {severity: critical}
      - alert: CoordinatorReceiptDrop
        expr: rate(miner_receipts_attested_total[5m]) == 0
        for: 5m
        labels: {severity: warning}
      - alert: RpcErrorsSpiking
        expr: increase(rpc_request_failures_total[5m]) > 0
        for: 5m
        labels: {severity: warning}
  # The examples of its SLO document.
  - name: slo
    rules:
      - alert: CoordinatorAPIDown
        expr: up{job="coordinator-api"} == 0
        for: 1m
        labels: {severity: critical}
      - alert: CoordinatorAPIHighErrorRate
        expr: rate(http_requests_total{service="coordinator-api",status=~"5.."}[5m]) / rate(http_requests_total{service="coordinator-api"}[5m]) > 0.01
        for: 1m
        labels: {severity: critical}
      - alert: CoordinatorAPIElevatedErrorRate
        expr: rate(http_requests_total{service="coordinator-api",status=~"5.."}[5m]) / rate(http_requests_total{service="coordinator-api"}[5m]) > 0.005
        for: 5m
        labels: {severity: warning}
      - alert: CoordinatorAPIHighLatency
        expr: histogram_quantile(0.99, rate(http_request_duration_seconds_bucket{service="coordinator-api"}[5m])) > 0.5
        for: 1m
        labels: {severity: critical}
      - alert: CoordinatorAPIElevatedLatency
        expr: histogram_quantile(0.95, rate(http_request_duration_seconds_bucket{service="coordinator-api"}[5m])) > 0.1
        for: 5m
        labels: {severity: warning}
      - alert: CoordinatorAPIRedisDown
        expr: redis_up{service="coordinator-api"} == 0
        for: 1m
        labels: {severity: critical}
      - alert: CoordinatorAPIHighMemory
        expr: container_memory_usage_bytes{container="coordinator-api"} / container_spec_memory_limit_bytes{container="coordinator-api"} > 0.8
        for: 5m
        labels: {severity: warning}
      - alert: CoordinatorAPIHighCPU
        expr: rate(container_cpu_usage_seconds_total{container="coordinator-api"}[5m]) > 0.8
        for: 5m
        labels: {severity: warning}
  # Thresholds that its playbook gives in prose. Names and expressions are ours.
  - name: playbook
    rules:
      - alert: PlaybookServiceDown
        expr: probe_success == 0
        for: 1m
        labels: {severity: critical}
      - alert: PlaybookErrorRateCritical
        expr: sum(rate(http_requests_total{status=~"5.."}[1m])) / sum(rate(http_requests_total[1m])) > 0.10
        for: 1m
        labels: {severity: critical}
      - alert: PlaybookLatencyCritical
        expr: histogram_quantile(0.95, rate(http_request_duration_seconds_bucket[1m])) > 1
        for: 1m
        labels: {severity: critical}
      - alert: PlaybookDiskCritical
        expr: disk_used_ratio > 0.90
        for: 1m
        labels: {severity: critical}
      - alert: PlaybookMemoryCritical
        expr: >-
          (container_memory_usage_bytes / container_spec_memory_limit_bytes
          or redis_memory_used_bytes / redis_memory_max_bytes or node_memory_used_ratio) > 0.95
        for: 1m
        labels: {severity: critical}
      - alert: PlaybookCpuWarning
        expr: container_cpu_used_ratio > 0.80
        for: 5m
        labels: {severity: warning}
      - alert: PlaybookReplicaLagWarning
        expr: replica_lag_seconds > 5
        for: 1m
        labels: {severity: warning}
      - alert: PlaybookQueueDepthWarning
        expr: jobs_queued > 1000
        for: 5m
        labels: {severity: warning}
  # What the chain would need.
  - name: derived
    rules:
      - alert: DerivedConsensusStalled
        expr: chain_head_age_seconds > 30
        for: 30s
        labels: {severity: critical}
      - alert: DerivedPeersLow
        expr: peers_missing > 0
        for: 30s
        labels: {severity: warning}
      - alert: DerivedDivergence
        expr: sync_diverged == 1
        for: 0s
        labels: {severity: critical}
