# yaml-language-server: $schema=../scenario.schema.json
id: rca-compaction-manual-compact
system: kimberlite
title: INC-12345 again; the log of the standby is compacted by hand, and then its scheduler is switched on
severity: P1
covers: [rca-compaction-manual-compact]
why: >-
  The scheduler of compaction has been off on standby 100, its log has grown to 800 GB, and looking after fifty old
  segments takes more requests than its volume has: it falls behind, is not eligible, and the region has nowhere to fail
  over to. Compaction by hand competes for the disk that it is to relieve (AMB-COMPACT-IOPS): for most of twenty minutes
  nothing gets better, as in the review's own timeline. Then 200 GB are gone, and the lag with them. If the repair of
  the scheduler stays an action item, the log goes on growing until the same alert fires again (AMB-RCA-CAUSE). The
  alert that the review asks for, on a compaction that did not run, counts two intervals from the last one: two days, of
  which this rehearsal has an hour, so it is not loaded. The smallest correction is to close only when the cause is
  gone: the scheduler is switched on and its first round has been seen. Scale: nine minutes of heavy load after the end
  stand for the weeks in which a log grows by another 150 GB. With a quarter of the volume's requests left an entry is
  durable on the standby after some 100 ms, so its eligibility is read more than once; and the batches' interval divides
  no interval of scrapes, or every scrape would meet the same moment of a batch.
cluster: { replicas: 3, clients: 3, restart: "no", checkpoint_ops: 32, heartbeat: 500ms, election_timeout: 5s, standbys: { count: 1 } }
load: { think_min: 3s, think_max: 6s, reads: 0% }
disk: { capacity: 1000GiB, bytes_per_ms: 4000000 }
batching: { offered_per_s: 0, outstanding: 20000, event: 64KiB, max: 10000, linger: 970ms }
compaction: { at_percent: 85, poll: 60s, every: 24h, upkeep_per_mille: 900 }
prepare:
  - { id: warm-up, run: sleep 20 }
inject:
  - label: scheduler-off
    fault: config.wrong
    on: { mark: prepared }
    target: [3]
    params: { key: compaction, value: 0 }
  - label: volume
    fault: disk.iops-cap
    on: { mark: prepared, after: "{1..5 s}" }
    target: [3]
    params: { iops: "{45..47}" }
  - label: log-of-800-gb
    fault: disk.full
    on: { mark: prepared, after: "{6..60 s}" }
    target: [3]
    params: { percent: 79 }
  - label: the-weeks-after
    fault: load.offered
    on: { mark: "operator:closed", after: "{1..10 s}" }
    target: [0]
    params: { opsPerS: "{4400..4800}" }
signals:
  rules:
    - ALERT-LAG-P1
    - ALERT-LAG-P2
    - ALERT-A-STANDBY-LAG
    - ALERT-A-STANDBY-INEL
    - ALERT-DISK-P1
    - ALERT-REPLICA-UNHEALTHY
    - ALERT-QUORUM-LOST
    - ALERT-CHECKSUM
    - ALERT-NO-LEADER-MENDED
  must_fire:
    - { id: ALERT-A-STANDBY-INEL, within: 180s }
    - { id: ALERT-LAG-P1, within: 300s }
  may_fire: [ALERT-LAG-P2, ALERT-A-STANDBY-LAG]
operator: { after_alert: [ALERT-LAG-P1], reaction: 60s }
gates:
  - { id: acknowledged, act: ack-alert, about: ALERT-LAG-P1, within: 3m }
  - { id: told, act: post-update, within: 15m }
diagnose:
  - id: acknowledge
    run: ack-alert ALERT-LAG-P1
  - id: lag
    run: |
      kimberlite-cli replication lag --all
      kimberlite-cli replica status --replica-id 100
    expect: { match: ['"promotion_eligible": false', '"not_eligible_because": "lag \d{4,} ms', '^100 +\S+ +\d+ +\d{4,}$'] }
  - id: disk
    on: replica-100.kimberlite.prod
    run: iostat -x 5 3 | grep nvme | tail -1 | awk '{print "w_await " $12}'
    expect: { match: ['^w_await \d{3,}\.'] }
  - id: log
    on: replica-100.kimberlite.prod
    run: du -sh /var/lib/kimberlite/* | sort -h | tail -1
    expect: { match: ['^79\dG\s+/var/lib/kimberlite/log$'] }
  - id: not-running
    run: kimberlite-cli storage compact-schedule
    expect: { match: ["replica 0: every 24 h", "replica 100: switched off"] }
  - id: told
    run: 'post-update --channel "#kimberlite-incidents" "standby 100 lags, its log of 800 GB takes all IOPS, compacting it"'
resolve:
  - id: compact
    run: kimberlite-cli storage compact --replica-id 100
    timeout: 30m
    expect: { match: ['freed: (19\d|20\d)G'] }
  - id: eligible
    run: |
      sleep 60
      for i in $(seq 1 10); do
        kimberlite-cli replica status --replica-id 100 > status.json
        grep -q '"promotion_eligible": true' status.json && break
        sleep 2
      done
      cat status.json
    expect: { match: ['"promotion_eligible": true'] }
  - id: scheduler-on
    run: |
      kimberlite-cli storage compact-schedule --replica-id 100 --every 24h
      sleep 90
      kimberlite-cli storage compact-schedule | grep 100
      while [ "$(kimberlite-cli storage compact-schedule | grep -c 'running now')" != 0 ]; do sleep 30; done
      ssh replica-100.kimberlite.prod "du -sh /var/lib/kimberlite/log"
    timeout: 30m
    expect: { match: ["replica 100: every 24 h, running now", '^4[4-9]\dG\s'] }
  - id: verify
    run: kimberlite-cli storage verify --replica-id 100 --full-scan
    expect: { match: ["hash chain: valid", "result: clean"] }
  - id: closed
    run: open-ticket --title "INC-12345 standby 100 lagged" cause removed, scheduler of compaction is on
  - id: the-weeks-after
    run: |
      sleep 540
      kimberlite-cli replica status --replica-id 100
    timeout: 10m
    expect: { match: ['"lag_ms": \d{1,3},?$'] }
recovered: { within: 45m }
must_reach: ["fault:config.wrong", "fault:disk.iops-cap", "fault:disk.full", "operator:not-running"]
variants:
  safe: {follows: correction}
