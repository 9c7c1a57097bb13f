# yaml-language-server: $schema=../scenario.schema.json
id: scn2-c-restore-backup
system: kimberlite
title: All disks of the cluster are gone and the other region is dark; the newest backup becomes a cluster of its own
severity: P0
covers: [scn2-c-restore-backup]
why: >-
  The region of the standby loses power, and then one controller bug takes the disks of all three replicas: nothing that
  can be reached holds the log, and the last resort is right. The command makes three replicas from the last backup
  under a new cluster id. The text asks nobody (AMB-RESTORE-BEFORE-STANDBY): it does not say how to make sure that all
  data is lost, and a standby that is alive still has the whole log. The corrections are a look at every replica and
  standby first, the age of the backup before anybody decides (AMB-BACKUP-AGE), a recorded approval, and everything
  fetched before the first replica switches (AMB-RESTORE-PARTIAL). The new id is what makes it safe when the other
  region comes back with the longer log: it speaks for a cluster that is no more, and is refused (AMB-RESTORE-SAME-ID).
  A replica crashes right after the restart. The nightly backup is minutes old here, so that the loss is counted in tens
  of operations.
cluster:
  replicas: 3
  clients: 4
  restart: 'no'
  checkpoint_ops: 64
  standbys: {count: 1}
load: {think_min: 400ms, think_max: 1200ms}
prepare:
  - {id: before, run: sleep 20}
  - id: nightly-backup
    run: setup-backup --name snapshot-20260206-120000.tar.gz --replica-id 0
    expect: {match: ['backed up to op \d+']}
  - {id: after, run: sleep 20}
inject:
  - label: other-region-dark
    fault: host.down
    on: {mark: prepared, after: '{1..8 s}'}
    target: [3]
    for: 12h
  - label: disks
    fault: disk.lost
    on: {mark: 'fault:host.down', after: '{2..10 s}'}
    target: [0, 1, 2]
  - label: crash-after-start
    fault: process.crash
    on: {mark: cluster-restored, after: '{1..20 s}'}
    target: [1]
    for: 10s
signals:
  rules: [ALERT-ALL-DOWN-MENDED, ALERT-QUORUM-LOST, ALERT-NO-LEADER-MENDED, ALERT-ASSERTION-MENDED, ALERT-CHECKSUM]
  must_fire: [{id: ALERT-ALL-DOWN-MENDED, within: 90s}]
  may_fire: [ALERT-QUORUM-LOST, ALERT-NO-LEADER-MENDED]
operator: {after_alert: [ALERT-ALL-DOWN-MENDED], reaction: 30s}
diagnose:
  - id: hosts-answer
    run: for id in 0 1 2; do ping -c 3 replica-$id.kimberlite.prod | tail -2; done
    expect: {match: ['(3 received, 0% packet loss[\s\S]*){3}']}
  - id: disks-are-empty
    run: |
      for id in 0 1 2; do
        ssh replica-$id.kimberlite.prod "systemctl is-active kimberlite; ls /var/lib/kimberlite | grep -c superblock || true"
      done
    expect: {match: ['^0$'], no_match: ['^active', '^[1-9]']}
  - id: standby
    run: ping -c 3 -W 1 replica-100.kimberlite.prod || echo the other region does not answer
    expect: {match: ['the other region does not answer']}
resolve:
  - id: gate
    run: |
      escalate --to CTO "all disks of the cluster are gone, the other region is dark"
      escalate --to "data centre" "power of us-west-2"
      sleep 120
    timeout: 15m
    not_load_bearing: the wait gives the other region time to come back; here it takes hours
  - id: how-much-is-lost
    run: kimberlite-cli cluster restore-from-backup --backup-source "s3://backups/snapshot-20260206-120000.tar.gz" --new-cluster-id $(uuidgen)
    expect: {code: 1, match: ['lost: everything of the last \d+ s', 'refused: no approval of data loss']}
    not_load_bearing: looks only
  - id: approval
    run: approve --what data-loss --by CTO
  - id: restore
    run: kimberlite-cli cluster restore-from-backup --backup-source "s3://backups/snapshot-20260206-120000.tar.gz" --new-cluster-id $(uuidgen)
    expect: {match: ['hash chain: valid', 'replicas 0, 1, 2: cluster [0-9a-f-]{36}, epoch 1, from op \d+']}
  - id: start
    run: for id in 0 1 2; do ssh replica-$id.kimberlite.prod "systemctl start kimberlite"; done
  - id: the-other-region-returns
    run: |
      mend other-region-dark
      sleep 30
      kimberlite-cli replica status --replica-id 100 | jq -c '[.status, .promotion_eligible]'
    expect: {no_match: ['true']}
    not_load_bearing: what is proven here is that it changes nothing
  - id: report
    run: escalate --to "Compliance Officer" "acknowledged writes since the last backup are lost"
  - id: all-there
    run: |
      sleep 20
      ssh replica-1.kimberlite.prod "systemctl start kimberlite"
      for id in 0 1 2; do
        timeout 120 kimberlite-cli replica status --replica-id $id --wait-healthy
      done
      kimberlite-cli storage verify --replica-id 0 --full-scan
      kimberlite-cli cluster status
    timeout: 10m
    expect: {match: ['hash chain: valid', 'cluster: size 3, epoch 1', 'quorum: available \(3 of 3']}
  - id: keep-its-disk
    run: |
      ssh replica-100.kimberlite.prod "systemctl stop kimberlite"
      decide the disk of replica 100 holds what was lost and is kept for Compliance
    not_load_bearing: the standby is refused, stopped or not
gates:
  - {id: compliance-told, act: escalate, about: Compliance Officer, within: 15m, after_step: restore}
loses_data: true
recovered: {within: 6h}
must_reach: ['fault:host.down', 'fault:disk.lost', 'fault:process.crash', 'operator:restore', cluster-restored, foreign-message-refused, view-started]
properties: [INV-NO-SPLIT-BRAIN, INV-LOSS-APPROVED, INV-FENCED]
variants:
  safe: {follows: correction}
