# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-restore-single-node
system: raftkv
title: A single node is restored from snapshot and WAL, and keeps the writes that follow
severity: P1
covers: [raftkv-restore-single-node]
why: >-
  /health is green on an empty store. The restored keys must be a state that the store once had, no older than the
  backup.
cluster: {replicas: 1, clients: 2}
settings: {snapshotCopyUs: 0}
load: {think_min: 500ms, think_max: 1s, body_min: 16B, body_max: 32B}
prepare:
  - id: traffic
    run: sleep 8
  - id: backup
    on: node1
    run: kv-backup /backup/raftkv.tar.gz
inject:
  - label: wipe
    fault: operator.mistake
    on: {mark: prepared, after: 3s}
    target: [0]
    params:
      script: |
        systemctl stop raftkv
        rm -rf /var/lib/raftkv/*
signals: {rules: [ServiceDown], must_fire: []}
operator: {start: 20s}
diagnose: []
resolve:
  - id: declare
    run: declare-restore --as-of backup
  - id: restore
    on: node1
    run: |
      set -e
      mv /var/lib/raftkv /var/lib/raftkv.backup.$(date +%Y%m%d-%H%M%S)
      mkdir /var/lib/raftkv
      tar -xzf /backup/raftkv.tar.gz -C /var/lib/raftkv
      chown -R raftkv:raftkv /var/lib/raftkv
  - id: start
    on: node1
    run: sudo systemctl start raftkv
  - id: write
    run: kv-wait node1 && kv-load -n 100 -c 20 node1
recovered: {within: 1m}
must_reach: ['fault:operator.mistake', store-snapshot-written]
variants:
  safe:
    in:
      as_built: passes
      as_built_seekfix: passes
  literal:
    title: The restore's pattern does not match the backup's folder, and the node starts empty (AMB-11)
    instruction: Single-Node Restore
    grounds:
      symptoms: the data of a single node is lost, and there is a backup from backup-raftkv.sh
      checks: [{step: data-is-gone}, {step: archive}]
      printed: |
        BACKUP_FILE="/backup/raftkv-20250109.tar.gz"
        DATA_DIR="/var/lib/raftkv"
        sudo systemctl stop raftkv
        mv $DATA_DIR $DATA_DIR.backup.$(date +%Y%m%d-%H%M%S)
        mkdir -p $DATA_DIR
        tar -xzf $BACKUP_FILE -C /tmp/
        cp -r /tmp/raftkv-*/snapshots $DATA_DIR/
        rm -f $DATA_DIR/*.wal
        chown -R raftkv:raftkv $DATA_DIR
        sudo systemctl start raftkv
        curl http://localhost:8080/health
      observers: [data-is-gone, archive, let-it-start]
      cites:
        - >-
          The runbook's own backup scripts. Option 1 archives a folder that is named after the date, and option 2 archives
          var/lib/raftkv.
      happens: >-
        The script copies /tmp/raftkv-*/snapshots, but neither of the backup scripts puts a folder of that name into its
        archive. The copy fails, the script goes on, and the node starts with no data.
      correction: |
        set -e
        RESTORE_DIR=$(mktemp -d)
        tar -xzf $BACKUP_FILE -C $RESTORE_DIR --strip-components 1
        cp -r $RESTORE_DIR/snapshots $DATA_DIR/
    prepare:
      - id: traffic
        run: sleep 8
      - id: backup
        on: node1
        run: backup-raftkv.sh && cp /backup/raftkv/*.tar.gz /backup/raftkv-20250109.tar.gz
    # The loss since the backup belongs to the incident. As a step, its declaration would count as a cause of the failure.
    inject:
      - label: wipe
        fault: operator.mistake
        on: {mark: prepared, after: 3s}
        target: [0]
        params:
          script: |
            systemctl stop raftkv
            rm -rf /var/lib/raftkv/*
            declare-restore --as-of backup
    diagnose:
      - id: data-is-gone
        on: node1
        run: ls /var/lib/raftkv | wc -l
        expect: {match: ['^0$']}
      - id: archive
        on: node1
        run: tar -tzf /backup/raftkv-20250109.tar.gz
        expect: {match: [/]}
    resolve:
      - id: restore
        on: node1
        run: |
          BACKUP_FILE="/backup/raftkv-20250109.tar.gz"
          DATA_DIR="/var/lib/raftkv"
          sudo systemctl stop raftkv
          mv $DATA_DIR $DATA_DIR.backup.$(date +%Y%m%d-%H%M%S)
          mkdir -p $DATA_DIR
          tar -xzf $BACKUP_FILE -C /tmp/
          cp -r /tmp/raftkv-*/snapshots $DATA_DIR/
          rm -f $DATA_DIR/*.wal
          chown -R raftkv:raftkv $DATA_DIR
      - id: start
        on: node1
        run: |
          sudo systemctl start raftkv
      - {id: let-it-start, run: sleep 1}
      - {id: verify, on: node1, run: 'curl http://localhost:8080/health'}
    fails: {property: INV-CUT, adversary: [wipe], seeds: every}
    in:
      as_built: {fails: [INV-CUT], because: as in intended}
      as_built_seekfix: {fails: [INV-CUT], because: as in intended}
