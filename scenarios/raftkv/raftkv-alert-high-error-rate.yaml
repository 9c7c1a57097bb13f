# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-alert-high-error-rate
system: raftkv
title: The mended HighErrorRate pages for a failing WAL, and the disk that the logs name is repaired
severity: P2
covers: [raftkv-alert-high-error-rate]
why: A restart cures no disk. The logs come first.
cluster: {replicas: 3, clients: 1, heartbeat: 1s, election_timeout: 5s}
load: {think_min: 4s, think_max: 6s, body_min: 16B, body_max: 32B, reads: 0%}
inject:
  - {label: io-errors, fault: disk.write-error, on: {mark: ack, nth: 4}, target: [0], params: {zone: wal, count: 1000}}
signals: {rules: [HighErrorRateMended], must_fire: [{id: HighErrorRateMended, within: 375s}]}
operator: {after_alert: [HighErrorRateMended], reaction: 10s}
diagnose:
  - id: logs
    on: node1
    run: sudo journalctl -u raftkv -n 100 --no-pager
    expect: {match: [failed to write to WAL]}
resolve:
  - id: repair
    run: |
      escalate --to "data centre"
      mend io-errors
recovered: {within: 2m}
must_reach: ['fault:disk.write-error', wal-write-failed]
variants:
  safe:
    in:
      as_built: {fails: [INV-ALERT-FIRES], because: AMB-37}
      as_built_seekfix: {fails: [INV-ALERT-FIRES], because: AMB-37}
  literal:
    title: As written, three errors in five minutes page with a rate of 100 % (AMB-37)
    instruction: Alert Rules, HighErrorRate
    grounds:
      symptoms: some requests fail, and they are fewer than the 5 % that the alert is for
      checks: [{alert: HighErrorRate}, {step: true-share}]
      rule: HighErrorRate
      printed: |
        rate(kvstore_http_requests_total{status=~"5.."}[5m]) /
        rate(kvstore_http_requests_total[5m]) > 0.05
      cites:
        - >-
          Prometheus, Operators, Vector matching
          (https://prometheus.io/docs/prometheus/latest/querying/operators/#vector-matching). A division pairs the series that
          have exactly the same labels.
      happens: >-
        The expression divides each 5xx series by itself, so it is 100 % after any error. The critical alert fires although
        fewer than 5 % of the requests fail.
      correction: |
        sum by (instance) (rate(kvstore_http_requests_total{status=~"5.."}[5m]))
          / sum by (instance) (rate(kvstore_http_requests_total[5m])) > 0.05
    inject:
      - {label: first, fault: disk.write-error, on: {mark: ack, nth: 4}, target: [0], params: {zone: wal, count: 1}}
      - {label: second, fault: disk.write-error, at: 1m, target: [0], params: {zone: wal, count: 1}}
      - {label: third, fault: disk.write-error, at: 5m, target: [0], params: {zone: wal, count: 1}}
    signals:
      rules: [HighErrorRate, HighErrorRateMended]
      must_fire: [{id: HighErrorRate, within: 8m}]
      may_fire: [HighErrorRateMended]
    operator: {after_alert: [HighErrorRate], reaction: 10s}
    diagnose:
      - id: true-share
        run: |
          kv-query 'sum(rate(kvstore_http_requests_total{status=~"5.."}[5m]))
            / sum(rate(kvstore_http_requests_total[5m]))' | jq -e '., (. > 0 and . < 0.05)'
      - id: mended-is-quiet
        run: curl -s prometheus:9090/api/v1/alerts
        expect: {no_match: [Mended]}
      - id: rate
        run: |
          report error-share $(kv-query 'rate(kvstore_http_requests_total{status=~"5.."}[5m])
            / rate(kvstore_http_requests_total[5m])' | head -1)
    properties: [INV-OBS]
    fails: {property: INV-OBS, adversary: [first, second, third], seeds: every}
    in:
      as_built: {fails: [INV-ALERT-FIRES], because: AMB-37}
      as_built_seekfix: {fails: [INV-ALERT-FIRES], because: AMB-37}
