# yaml-language-server: $schema=../scenario.schema.json
id: scn4-disk-compact
system: kimberlite
title: A log that was never compacted makes every read expensive, until a replica's volume is at its limit
severity: P1
covers: [scn4-disk-compact]
why: >-
  Compaction was off on replica 2, and its readers look into every old segment: the longer the log, the more requests
  they make, until the 3000 a second of the volume are not enough and the writes of the log wait behind them. Compaction
  takes a quarter of the segments away and with them a quarter of the reads. It costs first what it saves later
  (AMB-COMPACT-IOPS): while segments are rewritten the disk has even less for the writes, so the lag may grow before it
  falls, and nobody should do it on the leader. The command of the text names replica 1 (AMB-COMPACT-WHICH); here
  replica 2 lags. The procedure takes the number from the diagnosis. The hash chain is verified afterwards, because
  files have been rewritten.
cluster: { replicas: 3, clients: 3, restart: "no" }
load: { think_min: 300ms, think_max: 900ms, reads: 0% }
prepare:
  - id: warm-up
    run: |
      setup-growth --kind log --replica-id 1
      setup-growth --kind log --replica-id 2
      sleep 45
inject:
  - label: some-log-on-1
    fault: disk.full
    on: { mark: prepared }
    target: [1]
    params: { percent: 30 }
  - label: compaction-was-off
    fault: disk.full
    on: { mark: prepared }
    target: [2]
    params: { percent: "{70..76}" }
  - label: provisioned
    fault: disk.iops-burst
    on: { mark: prepared }
    target: [0, 1, 2]
    params: { baselineIops: 3000, burstIops: 3000, creditsMax: 0, credits: 0 }
  - label: log-readers
    fault: disk.competing-io
    on: { mark: "fault:disk.iops-burst", after: "{1..10 s}" }
    target: [2]
    params: { iops: "{3200..3600}", outstanding: 4000, requestBytes: 4KiB, owner: log-readers }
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
    expect: { match: ['^1 +normal +\d+ +\d{1,2}$', '^2 +normal +[1-9]\d* +\d{4,}$'] }
  - id: io
    on: replica-2.kimberlite.prod
    run: iostat -x 5 3 | grep nvme | tail -1 | awk '{print "r/s " $2 " w_await " $12 " ms/request " sprintf("%.2f", 10 * $23 / ($2 + $8))}'
    expect: { match: ['^r/s (29\d\d|30\d\d)\.\d+ w_await \d{3,}\.\d+ ms/request 0\.\d+$'] }
  - id: nobody-else
    on: replica-2.kimberlite.prod
    run: iotop -boPk -n 2 -d 5
    expect: { match: [kimberlite-server], no_match: [backup] }
  - id: log-sizes
    run: |
      for id in 1 2; do
          ssh replica-$id.kimberlite.prod "du -sh /var/lib/kimberlite/log"
      done
    expect: { match: ['^(19|20)G\s.*\n4[4-9]G\s'] }
  - id: not-the-network
    on: replica-2.kimberlite.prod
    run: ping -c 5 replica-0.kimberlite.prod | grep rtt
    expect: { match: ['= [\d.]+/[0-4]\.\d+/'] }
resolve:
  - id: compact-the-lagging-one
    run: kimberlite-cli storage compact --replica-id 2
    timeout: 15m
    expect: { match: ["freed: 1[0-9](\\.\\d)?G"] }
  - id: caught-up
    run: |
      sleep 60
      kimberlite-cli replication lag --all
    expect: { match: ['^2 +normal +\d+ +\d{1,2}$'] }
  - id: headroom
    on: replica-2.kimberlite.prod
    run: iostat -x 5 2 | grep nvme | tail -1 | awk '{print "r/s " $2 " w_await " $12}'
    expect: { match: ['^r/s 2[3-8]\d\d\.\d+ w_await \d\.\d+$'] }
  - id: verify
    run: kimberlite-cli storage verify --replica-id 2 --full-scan
    timeout: 15m
    expect: { match: ["hash chain: valid", "result: clean"] }
recovered: { within: 900s }
must_reach: ["fault:disk.iops-burst", "fault:disk.competing-io", "operator:verify"]
properties: [INV-CATCHUP]
variants:
  safe: {}
