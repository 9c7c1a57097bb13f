groups:
  - name: orders
    rules:
      - alert: OrdersApiDown
        expr: up{job="orders-api"} == 0
        for: 1m
        labels: {severity: critical}

      - alert: OrdersErrorRate
        expr: |
          sum(rate(orders_http_requests_total{status=~"5.."}[1m]))
            / sum(rate(orders_http_requests_total[1m])) > 0.2
        for: 30s
        labels: {severity: critical}
        annotations: {summary: '{{ $value | humanizePercentage }} of the requests fail'}

      - alert: OrdersPoolExhausted
        expr: min_over_time(orders_db_pool_in_use[1m]) >= orders_db_pool_size
        labels: {severity: critical}

      - alert: PostgresIdleInTransaction
        expr: max(pg_stat_activity_max_tx_duration{state="idle in transaction"}) > 60
        labels: {severity: warning}

      - alert: RedisOutOfMemory
        expr: redis_memory_used_bytes / redis_memory_max_bytes > 0.9
        for: 1m
        labels: {severity: critical}
