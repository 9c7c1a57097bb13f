# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-backup-full-directory
system: raftkv
title: A follower is stopped, its whole data directory archived, and started again
severity: P4
covers: [raftkv-backup-full-directory]
why: A cold copy is consistent. It costs the margin while it lasts, and one restart.
cluster: {replicas: 3, clients: 2, heartbeat: 200ms}
load: {think_min: 500ms, think_max: 1s, body_min: 16B, body_max: 32B}
inject:
  - {label: traffic, fault: load.write, on: {mark: ack, nth: 5}, target: all client, params: {thinkUs: 500ms}}
signals: {rules: [ServiceDown], must_fire: []}
operator: {start: 12s}
diagnose:
  - id: healthy
    run: kv-wait node1 node2 node3
resolve:
  - id: backup
    on: node3
    run: |
      sudo systemctl stop raftkv
      tar -czf /backup/raftkv-full-$(date +%Y%m%d).tar.gz /var/lib/raftkv
      sudo systemctl start raftkv
  - id: test
    on: node3
    run: |
      tar -xvzf /backup/raftkv-full-*.tar.gz -C /tmp
      test-backup --as-of healthy /tmp/var/lib/raftkv
    expect: {match: [raft-log.dat, stable.json]}
recovered: {within: 1m}
must_reach: ['fault:load.write', wal-replayed]
properties: [INV-BACKUP, INV-MARGIN]
variants:
  safe:
    in:
      as_built: {fails: [INV-RECOVERS], because: AMB-55}
      as_built_seekfix: {fails: [INV-RECOVERS], because: AMB-21 AMB-22 at the closing restart, pinned: 1}
