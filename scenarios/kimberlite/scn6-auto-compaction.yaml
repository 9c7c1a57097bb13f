# yaml-language-server: $schema=../scenario.schema.json
id: scn6-auto-compaction
system: kimberlite
title: A log grows; at 85 percent of the disk compaction starts by itself, and the alert of 90 percent never fires
severity: P3
covers: [scn6-auto-compaction]
why: >-
  Every server of the cluster writes its log on, faster than the daily compaction clears it. At 80 percent the lowest
  alert says so, and at 85 the server compacts by itself, segment by segment, small requests with rests between them, so
  that the writes on the same disk go on. Usage is back within minutes, nobody types anything, and the alert clears. It
  works if it may: here somebody has limited compaction to the off-peak hours (AMB-OFFPEAK). The correction is a guard
  of the product: usage overrides the schedule. Without it the automation waits for the night while the disk fills: the
  alert of 80 percent stays, and the next ones follow. 85 percent of a disk is no bound on a log: see
  rca-compaction-with-automation.
cluster: { replicas: 3, clients: 2, restart: "no" }
load: { think_min: 1500ms, think_max: 3s }
disk: { bytes_per_ms: 400000 }
batching: { offered_per_s: 0, max: 10000, linger: 500ms }
compaction: { at_percent: 85, poll: 30s }
prepare:
  - id: off-peak
    run: |
      kimberlite-cli storage compact-schedule --off-peak-only
      sleep 20
    expect: { match: ["off-peak only", "by disk usage: at 85 percent"] }
inject:
  - label: old-log
    fault: disk.full
    on: { mark: prepared, after: "{1..10 s}" }
    target: [0, 1, 2]
    params: { percent: "{77..78}" }
  - label: growth
    fault: load.offered
    on: { mark: prepared, after: "{11..60 s}" }
    target: [0]
    params: { opsPerS: "{2000..2300}" }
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
    - { id: ALERT-DISK-P3, within: 1500s }
operator: { after_alert: [ALERT-DISK-P3], start: 700s, reaction: 30s }
diagnose:
  - id: usage
    on: replica-2.kimberlite.prod
    run: df -h /var/lib/kimberlite
    expect: { match: [" 8[0-9]% /var/lib/kimberlite"] }
  - id: what-is-large
    on: replica-2.kimberlite.prod
    run: du -sh /var/lib/kimberlite/* | sort -h | tail -1
    expect: { match: ['^5[0-9]G\s+/var/lib/kimberlite/log$'] }
resolve:
  - id: wait
    run: sleep 900
    timeout: 20m
  - id: it-ran
    on: replica-2.kimberlite.prod
    run: |
      journalctl -u kimberlite -n 50 --no-pager | grep compaction
      df -h /var/lib/kimberlite
    expect: { match: ['compaction started \(usage\)', "compaction removed", " [1-7]?[0-9]% /var/lib/kimberlite"] }
  - id: log-verifies
    run: kimberlite-cli storage verify --replica-id 2 --full-scan
    expect: { match: ["hash chain: valid", "result: clean"] }
recovered: { within: 1200s }
heals_alone: compaction at 85 percent is the product's own automation; the operator only looks
must_reach: ["fault:load.offered", compaction-by-usage, compaction-done]
variants:
  safe: { follows: correction, title: "Compaction at 85 percent of the disk overrides the off-peak schedule (the correction is a guard)" }
