# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-mon-prometheus-setup
system: raftkv
title: Prometheus is started with the job and the rule file, and sees three healthy nodes
severity: P4
covers: [raftkv-mon-prometheus-setup]
why: A fresh monitor must find every target and load eight rules, of which none fires on a healthy cluster.
cluster: {replicas: 3, clients: 1, heartbeat: 1s, election_timeout: 5s}
load: {think_min: 4s, think_max: 6s, body_min: 16B, body_max: 32B}
inject:
  - label: no-monitor
    fault: operator.mistake
    on: {mark: cluster-formed}
    target: all monitor
    params:
      script: docker rm -f prometheus
signals:
  rules: [RaftNoLeader, HighErrorRate, DiskSpaceCritical, ServiceDown, HighWriteLatency, LowCacheHitRate, HighWALSegmentCount, RaftLogGrowing]
  must_fire: []
operator: {start: 25s}
diagnose:
  - id: absent
    run: curl -s prometheus:9090/api/v1/rules
    expect: {code: 7}
resolve:
  - id: configure
    on: monitor
    run: |
      cat > prometheus.yml <<EOF
      global: {scrape_interval: 15s, evaluation_interval: 15s}
      scrape_configs:
        - job_name: raftkv
          metrics_path: /metrics
          static_configs: [{targets: ['node1:8080', 'node2:8080', 'node3:8080']}]
      alerting: {alertmanagers: [{static_configs: [{targets: ['alertmanager:9093']}]}]}
      rule_files: [raftkv_alerts.yml]
      EOF
  - id: run
    on: monitor
    run: |
      docker run -d --name prometheus --network raftkv-network -p 9090:9090 \
        -v $(pwd)/prometheus.yml:/etc/prometheus/prometheus.yml \
        -v $(pwd)/raftkv_alerts.yml:/etc/prometheus/raftkv_alerts.yml prom/prometheus:latest
  - id: targets
    run: |
      sleep 15
      report healthy $(curl -s prometheus:9090/api/v1/query -d 'query=up==1' | jq -r '.data.result[].metric.instance')
  - id: rules
    run: curl -s prometheus:9090/api/v1/rules | jq -c '[.data.groups[].rules | length]'
    expect: {match: ['^\[4,4\]$']}
  - id: quiet
    run: sleep 60; curl -s prometheus:9090/api/v1/alerts
    expect: {match: ['"alerts":\[\]']}
recovered: {within: 3m}
must_reach: ['fault:operator.mistake', cluster-formed]
properties: [INV-OBS]
variants:
  safe:
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED], because: AMB-36}
      as_built_seekfix: {fails: [INV-STEP-AS-EXPECTED], because: AMB-36}
