# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-engine-cas-after-restore
system: raftkv
title: A replica is restarted on Raft's snapshot, and agrees on the next compare-and-swap
severity: P1
covers: [raftkv-engine-cas-after-restore]
why: A snapshot without versions makes one replica refuse what the others accept.
cluster: {replicas: 3, clients: 2, heartbeat: 200ms}
settings: {snapshotCopyUs: 0}
load: {think_min: 500ms, think_max: 1s, body_min: 16B, body_max: 32B}
prepare:
  - id: versions
    run: |
      sleep 6
      for value in one two three; do curl -fsS -X PUT node1:8080/keys/k -d $value; done
      sleep 1; curl -fsS -X POST node2:8080/admin/snapshot
inject:
  - label: rebuild
    fault: operator.mistake
    on: {mark: prepared}
    target: [1]
    params:
      script: |
        systemctl stop raftkv
        rm -rf /var/lib/raftkv/*.wal /var/lib/raftkv/snapshot*
signals: {rules: [ServiceDown], must_fire: []}
operator: {start: 12s}
diagnose: []
resolve:
  - id: restart
    on: node2
    run: systemctl start raftkv && kv-wait node2
  - id: swap
    run: |
      curl -fsS node1:8080/keys/k/cas -d '{"expected_version": 3, "new_value": "four"}'
  - id: compare
    run: sleep 1; for node in node1 node2 node3; do curl -s $node:8080/keys/k/version | jq -c "[.value, .version]"; done | uniq -c
    expect: {match: ['3 \["four",4\]']}
recovered: {within: 1m}
must_reach: ['fault:operator.mistake', store-rebuilt-from-raft]
variants:
  safe:
    follows: correction
    in:
      as_built: {fails: [INV-SM], because: AMB-59}
      as_built_seekfix: {fails: [INV-SM], because: AMB-59}
