# yaml-language-server: $schema=../scenario.schema.json
id: scn6-b-grow-disk
system: kimberlite
title: A data disk runs full; its volume is doubled and the file system grown
severity: P0
covers: [scn6-b-grow-disk]
why: >-
  The 1000 GiB disk of replica 2 is more than 90 percent full, then full, and no checkpoint fits any more. The text doubles `vol-123`
  and grows the file system. Whose volume that is it does not say (AMB-VOLUME-ID), so it is looked up first; a volume takes
  one change in six hours (AMB-MODIFY-COOLDOWN), so nothing else may be changed on the way. The larger volume alone helps
  nobody: the file system stays as it was until resize2fs, on the right host, and df is what shows it (AMB-RESIZE2FS).
cluster: {replicas: 3, clients: 3, restart: 'no', checkpoint_ops: 32}
disk: {capacity: 1000GiB}
load: {think_min: 300ms, think_max: 1s, streams: 512}
prepare:
  - id: what-grows
    run: |
      setup-growth --kind log --replica-id 2
      sleep 20
inject:
  - label: growth
    fault: disk.full
    on: {mark: prepared, after: '{1..60 s}'}
    target: [2]
    params: {percent: '{91..94}'}
  - label: growth-to-the-brim
    fault: disk.full
    on: {mark: 'alert:ALERT-DISK-P1', after: '{30..200 s}'}
    target: [2]
    params: {percent: 100}
signals:
  rules: [ALERT-DISK-P3, ALERT-DISK-P1, ALERT-DISK-P0, ALERT-LAG-P1, ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-ASSERTION-MENDED, ALERT-CHECKSUM]
  must_fire:
    - {id: ALERT-DISK-P1, within: 330s}
    - {id: ALERT-DISK-P0, within: 640s}
  may_fire: [ALERT-DISK-P3, ALERT-LAG-P1]
operator: {after_alert: [ALERT-DISK-P0], reaction: 30s}
diagnose:
  - id: usage
    on: replica-2.kimberlite.prod
    run: |
      df -h /var/lib/kimberlite
      du -sh /var/lib/kimberlite/* | sort -h | tail -1
    expect: {match: ['1000G .*100% /var/lib/kimberlite', '^1000G\s+/var/lib/kimberlite/log$']}
  - id: what-is-refused
    on: replica-2.kimberlite.prod
    run: journalctl -u kimberlite -n 20 --no-pager
    expect: {match: ['no space left on device: checkpoint refused']}
resolve:
  - id: whose-volume
    run: aws ec2 describe-volumes --query 'Volumes[].[VolumeId, Size, Tags[0].Value]' --output text
    expect: {match: ['^vol-123\t1000\treplica-2\.kimberlite\.prod$']}
  - id: larger-volume
    run: aws ec2 modify-volume --volume-id vol-123 --size 2000
    expect: {match: ['"TargetSize": 2000']}
  - id: not-yet
    on: replica-2.kimberlite.prod
    run: df -h /var/lib/kimberlite
    expect: {match: ['1000G .*100% /var/lib/kimberlite']}
  - id: grow-the-file-system
    on: replica-2.kimberlite.prod
    run: resize2fs /dev/nvme0n1
    expect: {match: ['is now \d+ \(4k\) blocks long']}
  - id: usage-after
    on: replica-2.kimberlite.prod
    run: df -h /var/lib/kimberlite
    expect: {match: ['2\.0T|2000G', ' (49|50|51)% /var/lib/kimberlite']}
  - id: caught-up
    run: |
      timeout 60 kimberlite-cli replica status --replica-id 2 --wait-healthy
      kimberlite-cli storage verify --replica-id 2 --full-scan
    expect: {match: ['"status": *"normal"', 'result: clean']}
recovered: {within: 900s}
must_reach: ['fault:disk.full', checkpoint-no-space, 'operator:usage-after', checkpoint-durable]
variants:
  safe: {follows: correction}
