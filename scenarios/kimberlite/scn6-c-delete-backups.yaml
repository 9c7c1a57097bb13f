# yaml-language-server: $schema=../scenario.schema.json
id: scn6-c-delete-backups
system: kimberlite
title: Old local snapshots fill a data disk; the nightly job has failed for days, and they are the last recovery points
severity: P1
covers: [scn6-c-delete-backups]
why: >-
  What fills the disk of replica 2 are snapshots in the backup folder. The text deletes all that are older than seven days, by the
  time of the file and by nothing else. The job that writes them has failed for longer than that, and the bucket keeps its
  objects for a week: what is left is on this disk, and after the literal command there is no copy anywhere to restore from
  (AMB-DELETE-BACKUPS). Nobody notices, because the disk is well. The smallest correction looks first for intact objects outside
  the machine; here it finds none, so the job is mended and run, its object is read back, and then the old files may go.
cluster: { replicas: 3, clients: 3, restart: "no" }
load: { think_min: 600ms, think_max: 1800ms }
prepare:
  - id: what-grows
    run: |
      setup-growth --kind backup --replica-id 2
      sleep 20
inject:
  - label: job-fails
    fault: backup.job-fails
    on: { mark: prepared, after: "{1..3 s}" }
    target: [2]
    params: { days: "{8..20}" }
  - label: snapshots-pile-up
    fault: disk.full
    on: { mark: prepared, after: "{4..60 s}" }
    target: [2]
    params: { percent: "{91..95}" }
signals:
  rules:
    - ALERT-DISK-P3
    - ALERT-DISK-P1
    - ALERT-DISK-P0
    - ALERT-LAG-P1
    - ALERT-REPLICA-UNHEALTHY
    - ALERT-QUORUM-LOST
    - ALERT-ASSERTION-MENDED
    - ALERT-CHECKSUM
  must_fire:
    - { id: ALERT-DISK-P1, within: 330s }
  # The text speaks of 95 %. The log goes on growing there, and the highest rung of the ladder begins above it.
  may_fire: [ALERT-DISK-P3, ALERT-DISK-P0]
operator: { after_alert: [ALERT-DISK-P1], reaction: 30s }
diagnose:
  - id: usage
    on: replica-2.kimberlite.prod
    run: df -h /var/lib/kimberlite
    expect: { match: ["9[0-9]% /var/lib/kimberlite"] }
  - id: what-is-large
    on: replica-2.kimberlite.prod
    run: du -sh /var/lib/kimberlite/* | sort -h | tail -1
    expect: { match: ['^[56][0-9]G\s+/var/lib/kimberlite/backup$'] }
resolve:
  - id: elsewhere
    run: kimberlite-cli backup list --replica-id 2
    expect: { match: ["intact objects in the bucket: 0"] }
  - id: job
    run: kimberlite-cli backup run --replica-id 2
    expect: { code: 1, match: ["credentials of the job have expired"] }
  - id: fresh-backup
    run: |
      escalate --to "platform team" the credentials of the backup job have expired
      mend job-fails
      kimberlite-cli backup run --replica-id 2
      kimberlite-cli backup list --replica-id 2
    expect: { match: ["read back: intact", "intact objects in the bucket: 1"] }
  - id: delete
    on: replica-2.kimberlite.prod
    run: find /var/lib/kimberlite/backup -name "snapshot-*.tar.gz" -mtime +7 -delete
  - id: usage-after
    on: replica-2.kimberlite.prod
    run: |
      find /var/lib/kimberlite/backup -name "snapshot-*.tar.gz"
      df -h /var/lib/kimberlite
    expect: { match: [" [1-7]?[0-9]% /var/lib/kimberlite"], no_match: ["tar.gz"] }
recovered: { within: 120s }
must_reach: ["fault:disk.full", "fault:backup.job-fails", "operator:delete"]
properties: [INV-LOSS-APPROVED]
variants:
  safe: {}
  literal:
    title: The snapshots are deleted by the age of the file alone
    instruction: Runbook, Scenario 6, option C
    grounds:
      symptoms: a disk is over 90 % full
      purpose: >-
        The step deletes old snapshots and advises caution. They are the last ones only because the backup job has failed for
        over a week.
    must_reach: ["fault:disk.full", "fault:backup.job-fails"]
    resolve:
      - id: delete
        on: replica-2.kimberlite.prod
        run: find /var/lib/kimberlite/backup -name "snapshot-*.tar.gz" -mtime +7 -delete
    fails: { property: INV-LOSS-APPROVED, adversary: [job-fails, snapshots-pile-up], seeds: every }
