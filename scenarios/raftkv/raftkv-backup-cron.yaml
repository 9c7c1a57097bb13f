# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-backup-cron
system: raftkv
title: Cron runs a backup that logs in by itself, under a lock
severity: P4
covers: [raftkv-backup-cron]
why: Cron has none of the operator's variables, and a token lives for an hour.
cluster: {replicas: 1, clients: 1}
settings: {authEnabled: 1, jwtSecret: rehearsal, snapshotCopyUs: 0}
load: {think_min: 2m, think_max: 3m, body_min: 16B, body_max: 32B, reads: 0%}
inject:
  - {label: growth, fault: load.keys, on: {mark: ack, nth: 1}, target: all client, params: {pattern: fresh}}
signals: {rules: [ServiceDown], must_fire: []}
operator: {start: 4m}
diagnose: []
resolve:
  - id: crontab
    on: node1
    run: |
      crontab - <<'EOF'
      0 */6 * * * flock -n /run/lock/backup /usr/local/bin/kv-backup /backup/at-$(date +\%H).tar.gz
      0 2 * * * flock -n /run/lock/backup /usr/local/bin/kv-backup /backup/at-$(date +\%H).tar.gz
      EOF
  - id: noon
    run: sleep 2h
    timeout: 3h
  - id: test
    on: node1
    run: |
      mkdir /tmp/test && tar -xzf /backup/at-12.tar.gz -C /tmp/test
      rm /tmp/test/*.wal  # the snapshot must do by itself
      test-backup --as-of 10m /tmp/test
recovered: {within: 3h}
must_reach: ['fault:load.keys', store-opened]
properties: [INV-BACKUP]
variants:
  safe:
    in:
      as_built: passes
      as_built_seekfix: passes
  literal:
    title: Under cron the script has no token, and archives no snapshot (AMB-10)
    instruction: Automated Backup (Cron)
    grounds:
      symptoms: none
      assumes: Nobody gives cron the variable TOKEN, and the server has not yet taken an automatic snapshot.
    resolve:
      - id: crontab
        on: node1
        run: |
          crontab - <<'EOF'
          0 */6 * * * /usr/local/bin/backup-raftkv.sh
          0 2 * * * /usr/local/bin/backup-raftkv.sh
          EOF
      - id: noon
        run: sleep 2h
        timeout: 3h
      - id: test
        on: node1
        run: |
          mkdir /tmp/test && tar -xzf $(ls /backup/raftkv/*.tar.gz | tail -1) -C /tmp/test --strip-components 1
          rm -f /tmp/test/*.wal  # as the runbook's restore does
          test-backup --as-of 10m /tmp/test
    fails: {property: INV-BACKUP, adversary: [], seeds: every}
    in:
      as_built: {fails: [INV-BACKUP], because: as in intended}
      as_built_seekfix: {fails: [INV-BACKUP], because: as in intended}
