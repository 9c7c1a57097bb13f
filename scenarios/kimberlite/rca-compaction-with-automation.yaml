# yaml-language-server: $schema=../scenario.schema.json
id: rca-compaction-with-automation
system: kimberlite
title: The log of INC-12345 grows to 800 GB with the lesson applied; 85 percent is never reached, and the lag comes all the same
severity: P1
covers: [rca-compaction-with-automation]
why: >-
  The lesson of the review is to compact at 85 percent of the disk. 800 GB on a disk of 1000 are 80 percent: the
  automation does not start, and the alert on more than 80 percent just does not fire (AMB-85-VS-800GB; here the log
  stops at 79, so that no checkpoint more or less decides). The harm came from another side: each old segment is looked
  after with reads, fifty of them leave too little of the volume's requests for the journal of replica 2, and it falls
  behind. The correction is a guard of the product: compaction also starts at a size of the log, here 700 GB. It takes a
  quarter of an hour on the busy volume, the lag is first no better, and then it is gone without anybody having typed.
cluster: { replicas: 3, clients: 3, restart: "no", checkpoint_ops: 32 }
load: { think_min: 1500ms, think_max: 3s, reads: 0% }
disk: { capacity: 1000GiB }
compaction: { at_percent: 85, at_log: 700GiB, poll: 120s, every: 24h, upkeep_per_mille: 900 }
prepare:
  - id: what-grows
    run: |
      setup-growth --kind log --replica-id 2
      sleep 20
inject:
  - label: volume
    fault: disk.iops-cap
    on: { mark: prepared, after: "{1..5 s}" }
    target: [2]
    params: { iops: "{39..41}" }
  - label: log-of-800-gb
    fault: disk.full
    on: { mark: prepared, after: "{6..60 s}" }
    target: [2]
    params: { percent: 79 }
signals:
  rules:
    - ALERT-LAG-P1
    - ALERT-LAG-P2
    - ALERT-DISK-P3
    - ALERT-DISK-P1
    - ALERT-REPLICA-UNHEALTHY
    - ALERT-QUORUM-LOST
    - ALERT-ASSERTION-MENDED
    - ALERT-CHECKSUM
    - ALERT-NO-LEADER-MENDED
  must_fire:
    - { id: ALERT-LAG-P1, within: 300s }
  may_fire: [ALERT-LAG-P2]
operator: { after_alert: [ALERT-LAG-P1], reaction: 120s }
diagnose:
  - id: lag
    run: kimberlite-cli replication lag --all
    expect: { match: ['^2 +normal +[1-9]\d* +\d{4,}$'] }
  - id: disk
    on: replica-2.kimberlite.prod
    run: iostat -x 5 3 | grep nvme | tail -1 | awk '{print "w_await " $12}'
    expect: { match: ['^w_await \d{3,}\.'] }
  - id: log
    on: replica-2.kimberlite.prod
    run: du -sh /var/lib/kimberlite/* | sort -h | tail -1
    expect: { match: ['^[2-8]\d\dG\s+/var/lib/kimberlite/log$'] }
resolve:
  - id: the-automation-runs
    run: |
      kimberlite-cli storage compact-schedule
      ssh replica-2.kimberlite.prod "journalctl -u kimberlite -n 50 --no-pager" | grep compaction
    expect: { match: ["replica 2: every 24 h, running now", 'compaction started \(usage\)'] }
  - id: wait
    run: |
      while [ "$(kimberlite-cli storage compact-schedule | grep -c 'running now')" != 0 ]; do sleep 30; done
      sleep 120
    timeout: 2h
  - id: lag-gone
    run: |
      kimberlite-cli replication lag --all
      ssh replica-2.kimberlite.prod "du -sh /var/lib/kimberlite/log"
    expect: { match: ['^2 +normal +\d+ +\d{1,3}$', '^\d{2,3}G\s'] }
recovered: { within: 2700s }
heals_alone: compaction by the size of the log is the product's own automation; the operator only looks
must_reach: ["fault:disk.iops-cap", "fault:disk.full", compaction-by-log-size, "alert:ALERT-LAG-P1"]
variants:
  safe: { follows: correction, title: "Compaction by itself also starts at a size of the log (the correction is a guard)" }
