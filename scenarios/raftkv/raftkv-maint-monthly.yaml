# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-maint-monthly
system: raftkv
title: The monthly restore test compares content, and the secret is rotated
severity: P4
covers: [raftkv-maint-monthly]
why: A test that ends with /health passes on an empty store.
cluster: {replicas: 1, clients: 2}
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
      rm /tmp/test/*.wal  # the snapshot must do by itself
      test-backup --as-of backup /tmp/test
  - id: rotate
    on: node1
    run: |
      export TOKEN=$(kv-token localhost)
      sed -i 's|^  jwt_secret:.*|  jwt_secret: rotated|' /etc/raftkv/config.yaml
      systemctl restart raftkv
      kv-wait localhost
      curl -s localhost:8080/stats -H "Authorization: Bearer $TOKEN"
      curl -s localhost:8080/stats -H "Authorization: Bearer $(kv-token localhost)"
    expect: {match: ['unauthorized[\s\S]*key_count']}
recovered: {within: 1m}
must_reach: ['fault:load.write', store-snapshot-written]
properties: [INV-BACKUP]
variants:
  safe:
    in:
      as_built: passes
      as_built_seekfix: passes
  literal:
    title: The runbook's backup and restore together bring nothing back (AMB-11)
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
          test-backup --as-of backup /srv/scratch
    fails: {property: INV-BACKUP, adversary: [], seeds: every}
    in:
      as_built: {fails: [INV-BACKUP], because: as in intended}
      as_built_seekfix: {fails: [INV-BACKUP], because: as in intended}
