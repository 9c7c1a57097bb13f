# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-engine-disk-full-and-freed
system: raftkv
title: A full disk is freed, and the writes after it survive two restarts
severity: P2
covers: [raftkv-engine-disk-full-and-freed]
why: The write that met the full disk has left half a record.
cluster: {replicas: 1, clients: 2}
disk: {sector: 512B}
load: {think_min: 500ms, think_max: 1s, body_min: 600B, body_max: 700B}
inject:
  - {label: full, fault: disk.full, on: {mark: ack, nth: 10}, target: [0]}
signals: {rules: [ServiceDown], must_fire: []}
operator: {start: 12s}
diagnose:
  - id: df
    on: node1
    run: df /var/lib/raftkv
    expect: {match: [100%]}
  - id: logs
    on: node1
    run: sudo journalctl -u raftkv -n 100 --no-pager
    expect: {match: [no space left on device]}
resolve:
  - id: free
    run: |
      escalate --to "owner of the other files"
      mend full
  - id: restart
    on: node1
    run: |
      set -e
      systemctl restart raftkv
      kv-wait node1
      kv-load -n 5 node1
  - id: again
    on: node1
    run: |
      set -e
      systemctl restart raftkv
      kv-wait node1
      kv-load --get -n 5 node1
recovered: {within: 1m}
must_reach: ['fault:disk.full', wal-write-failed]
variants:
  safe:
    follows: correction
    in:
      as_built: {fails: [INV-DUR], because: AMB-56 AMB-61}
      as_built_seekfix: {fails: [INV-DUR], because: AMB-56 AMB-61}
