# yaml-language-server: $schema=../scenario.schema.json
id: scn4-disk-iops
system: kimberlite
title: A volume has used up its burst credits and gives its replica fewer requests a second than it needs
severity: P1
covers: [scn4-disk-iops]
why: >-
  The data volumes last 3000 requests a second, and more as long as their credits do. The projection readers of replica
  1 ask for a little more than that, so that its credits are gone, the queue before the device grows, and every write of
  the log stands in it: the replica acknowledges seconds late while the other two commit as ever. iostat shows a rate
  that stays at the limit with an await of a second, the provider a burst balance of 0; nobody else is on the disk, and
  the device is fast (busy time per request). The volume of the runbook, vol-123, is a placeholder; here it is replica
  2's (AMB-VOLUME-ID). The procedure looks the volume up from the replica. A volume takes one change in six hours
  (AMB-MODIFY-COOLDOWN), so a resize that is due belongs into the same call.
cluster: { replicas: 3, clients: 3, restart: "no" }
load: { think_min: 300ms, think_max: 900ms, reads: 0% }
prepare:
  - { id: warm-up, run: sleep 10 }
inject:
  - label: provisioned
    fault: disk.iops-burst
    on: { mark: prepared }
    target: [0, 1, 2]
    params: { baselineIops: 3000, burstIops: 6000, creditsMax: 20000, credits: "{2000..12000}" }
  - label: readers
    fault: disk.competing-io
    on: { mark: "fault:disk.iops-burst", after: "{1..10 s}" }
    target: [1]
    params: { iops: "{3200..3600}", outstanding: 4000, requestBytes: 4KiB, owner: service }
signals:
  rules:
    - ALERT-LAG-P2
    - ALERT-LAG-P1
    - ALERT-LATENCY
    - ALERT-VIEW-CHANGE-STORM-MENDED
    - ALERT-REPLICA-UNHEALTHY
    - ALERT-QUORUM-LOST
    - ALERT-CLOCK-OFFSET
    - ALERT-CHECKSUM
    - ALERT-DISK-P1
  must_fire:
    - { id: ALERT-LAG-P2, within: 300s }
    - { id: ALERT-LAG-P1, within: 300s }
operator: { after_alert: [ALERT-LAG-P1], reaction: 30s }
diagnose:
  - id: lag
    run: kimberlite-cli replication lag --all
    expect: { match: ['^1 +normal +[1-9]\d* +\d{4,}$', '^2 +normal +\d+ +\d{1,2}$'] }
  - id: io
    on: replica-1.kimberlite.prod
    run: iostat -x 5 3 | grep nvme | tail -1 | awk '{print "r/s " $2 " w_await " $12 " ms/request " sprintf("%.2f", 10 * $23 / ($2 + $8))}'
    expect: { match: ['^r/s (29\d\d|30\d\d)\.\d+ w_await \d{3,}\.\d+ ms/request 0\.\d+$'] }
  - id: nobody-else
    on: replica-1.kimberlite.prod
    run: iotop -boPk -n 2 -d 5
    expect: { match: [kimberlite-server], no_match: [backup] }
  - id: not-the-network
    on: replica-1.kimberlite.prod
    run: ping -c 5 replica-0.kimberlite.prod | grep rtt
    expect: { match: ['= [\d.]+/[0-4]\.\d+/'] }
  - id: balance
    run: |
      aws ec2 describe-volumes --query 'Volumes[].[VolumeId, Size, Iops, Tags[0].Value]' --output text | grep replica-1
      aws cloudwatch get-metric-statistics --namespace AWS/EBS --metric-name BurstBalance --dimensions Name=VolumeId,Value=vol-122 \
        --start-time $(date -u -d '5 minutes ago' +%FT%TZ) --end-time $(date -u +%FT%TZ) --period 300 --statistics Minimum
    expect: { match: ['^vol-122\t\d+\t3000\treplica-1', '"Minimum": 0,'] }
resolve:
  - id: raise-the-volume-of-the-replica
    run: |
      volume=$(aws ec2 describe-volumes --query 'Volumes[].[VolumeId, Size, Iops, Tags[0].Value]' --output text | awk '/replica-1/ {print $1}')
      aws ec2 modify-volume --volume-id $volume --iops 10000
    expect: { match: ['"VolumeId": "vol-122"', '"OriginalIops": 3000', '"TargetIops": 10000'] }
  - id: wait-for-the-provider
    run: |
      sleep 180
      aws ec2 describe-volumes --query 'Volumes[].[VolumeId, Size, Iops, Tags[0].Value]' --output text | grep replica-1
      kimberlite-cli replication lag --all
    expect: { match: ['^vol-122\t\d+\t10000\t', '^1 +normal +\d+ +\d{1,2}$'] }
  - id: headroom
    on: replica-1.kimberlite.prod
    run: iostat -x 5 2 | grep nvme | tail -1 | awk '{print "r/s " $2 " w_await " $12}'
    expect: { match: ['^r/s 3[1-6]\d\d\.\d+ w_await [0-9]\.\d+$'] }
recovered: { within: 600s }
must_reach: ["fault:disk.iops-burst", "fault:disk.competing-io", "operator:headroom"]
properties: [INV-CATCHUP]
variants:
  safe: {}
