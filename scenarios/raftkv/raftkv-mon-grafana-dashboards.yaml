# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-mon-grafana-dashboards
system: raftkv
title: The three dashboards are imported, and every panel shows data
severity: P4
covers: [raftkv-mon-grafana-dashboards]
why: >-
  A panel that draws a line of zeros looks healthy. Under load, and after one failed write, each must show more than
  that.
cluster: {replicas: 3, clients: 2, heartbeat: 200ms}
settings: {keyCount: 3, segmentBytes: 256B, snapshotEvery: 8, compactionMargin: 1, snapshotCopyUs: 0}
load: {think_min: 500ms, think_max: 1s, body_min: 16B, body_max: 32B, reads: 50%}
inject:
  - {label: io-errors, fault: disk.write-error, on: {mark: ack, nth: 60}, target: [0], params: {zone: wal, count: 1}}
signals: {rules: [ServiceDown], must_fire: []}
operator: {start: 46s}
diagnose: []
resolve:
  - id: source
    on: monitor
    run: curl -fsS -u admin:admin localhost:3000/api/datasources --json '{"type":"prometheus","access":"proxy","url":"http://prometheus:9090"}'
  - id: import
    on: monitor
    run: |
      for file in dashboards/*.json; do
        jq '{dashboard: .}' $file | curl -fsS -u admin:admin localhost:3000/api/dashboards/db --json @-
      done
  - id: panels
    on: monitor
    run: |
      set -eo pipefail
      for name in overview storage cluster; do
        curl -fsS -u admin:admin localhost:3000/api/dashboards/uid/raftkv-$name | jq -r '.dashboard.panels[].targets[].expr'
      done | while read -r expr; do
        answer=$(curl -fsS -u admin:admin localhost:3000/api/datasources/proxy/1/api/v1/query --data-urlencode "query=($expr) > 0")
        [[ $answer == *value* ]] && echo fed || echo "empty: $expr"
      done | uniq -c
    expect: {match: ['^ *16 fed$']}
  - id: keys
    run: report keys $(kv-query 'max(kvstore_storage_keys_total)')
recovered: {within: 1m}
must_reach: ['fault:disk.write-error', wal-write-failed]
properties: [INV-OBS]
variants:
  safe:
    in:
      as_built: {fails: [INV-STEP-AS-EXPECTED], because: AMB-36 AMB-40 AMB-44}
      as_built_seekfix: {fails: [INV-STEP-AS-EXPECTED], because: AMB-36 AMB-40 AMB-44}
