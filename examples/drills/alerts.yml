groups:
  - name: latency
    rules:
      - alert: CommitsCrawl
        expr: kimberlite_consensus_commit_latency_seconds{quantile="0.99"} > 0.05
        for: 15s
        labels: {severity: P1}
        annotations:
          summary: 'commits on {{ $labels.instance }} take {{ $value | humanizeDuration }}'
