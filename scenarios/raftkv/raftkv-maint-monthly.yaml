# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-maint-monthly
system: raftkv
title: The monthly restore test compares content, and the secret is rotated
severity: P4
covers: [raftkv-maint-monthly]
why: A test that ends with /health passes on an empty store.
cluster: {replicas: 3, clients: 2, heartbeat: 200ms, restart_delay: 5s}
settings: {authEnabled: 1, jwtSecret: rehearsal, snapshotCopyUs: 0}
load: {think_min: 500ms, think_max: 1s, body_min: 16B, body_max: 32B}
inject:
  - {label: traffic, fault: load.write, on: {mark: ack, nth: 5}, target: all client, params: {thinkUs: 500ms}}
signals: {rules: [ServiceDown], must_fire: []}
operator: {start: 12s}
diagnose: []
resolve:
  - id: backup
    on: node1
    run: kv-backup /backup/raftkv.tar.gz
  - id: test
    on: node1
    run: |
      mkdir /tmp/test && tar -xzf /backup/raftkv.tar.gz -C /tmp/test
      test-backup --restart --as-of backup /tmp/test
  - id: rotate
    run: |
      OLD=$(kv-token node1)
      for node in node3 node2 node1; do
        ssh $node "sed -i 's|^  jwt_secret:.*|  jwt_secret: rotated|' /etc/raftkv/config.yaml; systemctl restart raftkv"
        until sleep 2; curl -fs -o /dev/null $node:8080/ready; do :; done
      done
      for token in $OLD $(kv-token node2); do curl -s -X POST node3:8080/admin/snapshot -H "Authorization: Bearer $token"; done
    expect: {match: ['unauthorized[\s\S]*snapshot created']}
recovered: {within: 1m}
must_reach: ['fault:load.write', store-snapshot-written]
properties: [INV-BACKUP, INV-MARGIN]
variants:
  safe:
    in:
      as_built: {fails: [INV-AUTH], because: AMB-54}
      as_built_seekfix: {fails: [INV-AUTH], because: AMB-54}
  literal:
    title: The runbook's backup and restore together bring nothing back (AMB-11)
    instruction: Single-Node Restore
    grounds:
      symptoms: none
      departs: >-
        The checklist gives no commands for its restore test. These are adapted from the restore script, whose error
        raftkv-restore-single-node shows.
    resolve:
      - id: backup
        on: node1
        run: |
          export TOKEN=$(kv-token localhost)
          backup-raftkv.sh && cp /backup/raftkv/*.tar.gz /backup/raftkv-20250109.tar.gz
      - id: test
        on: node1
        run: |
          mkdir /srv/scratch
          tar -xzf /backup/raftkv-20250109.tar.gz -C /tmp/
          cp -r /tmp/raftkv-*/snapshots /srv/scratch/
          test-backup --restart --as-of backup /srv/scratch
    fails: {property: INV-BACKUP, adversary: [], seeds: every}
    in:
      as_built: {fails: [INV-AUTH], because: AMB-54}
      as_built_seekfix: {fails: [INV-AUTH], because: AMB-54}
