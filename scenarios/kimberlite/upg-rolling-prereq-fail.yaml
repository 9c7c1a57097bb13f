# yaml-language-server: $schema=../scenario.schema.json
id: upg-rolling-prereq-fail
system: kimberlite
title: One replica lags and the backups are old, so the upgrade is not begun
severity: P3
covers: [upg-rolling-prereq-fail]
why: >-
  The prerequisites ask for a backup of the last 24 hours, for healthy replicas and for no lag, and give no number for the
  lag (AMB-NO-LAG-NUMBER). Replica 1 has a disk on which every request takes some hundred milliseconds:
  it is normal, answers, and acknowledges everything half a second late or later. Somebody who reads "normal" in every row begins, and after ten seconds for
  each pod the controller has restarted replica 1, which reads its journal from that disk for most of a minute; it is ready
  (AMB-READINESS-NOT-HEALTH) and not back when replica 0 is next. The smallest correction is a number, 100 ms, the same that
  the corrected loop waits for, and the age of the newest backup read off its own date. When one of them does not
  hold the decision is to begin nothing: no pod is touched, and the change is put off with its reasons.
cluster: { replicas: 3, clients: 3, restart: "no", journal_slots: 384, heartbeat: 500ms, election_timeout: 3s }
deployment: { platform: kubernetes }
disk: { bytes_per_ms: 125000 }
load: { think_min: 2s, think_max: 4s }
prepare:
  - { id: warm-up, run: sleep 20 }
inject:
  - label: lags
    fault: disk.slow
    on: { mark: prepared, after: "{1..3 s}" }
    target: [1]
    for: 30m
    params: { factorPermille: "{600000..900000}" }
  - label: backups-stopped
    fault: backup.job-fails
    on: { mark: prepared, after: "{1..3 s}" }
    target: [0, 1, 2]
    for: 30m
    params: { days: "{1..3}" }
signals:
  rules:
    - ALERT-REPLICA-UNHEALTHY
    - ALERT-QUORUM-LOST
    - ALERT-NO-LEADER-MENDED
    - ALERT-ASSERTION-MENDED
    - ALERT-CHECKSUM
    - ALERT-CLOCK-OFFSET
  must_fire: []
operator: { start: 60s }
diagnose:
  - id: every-row-says-normal
    run: kimberlite-cli cluster status
    expect: { match: ['quorum: available \(3 of 3', "^0 +normal.*v0.3.0$", "^1 +normal.*v0.3.0$", "^2 +normal.*v0.3.0$"] }
  - id: lag-against-a-number
    run: |
      worst=0
      for look in 1 2 3 4 5 6 7 8 9 10 11 12; do
          now=$(kimberlite-cli replication lag --all | awk 'NR > 1 && $4 > worst { worst = $4 } END { print worst + 0 }')
          if [ "$now" -gt "$worst" ]; then worst=$now; fi
          sleep 1
      done
      kimberlite-cli replication lag --all
      if [ "$worst" -ge 100 ]; then echo "lag $worst ms: do not start" | tee -a /tmp/objections; else echo "no lag"; fi
    expect: { match: ['lag \d+ ms: do not start'] }
  - id: age-of-the-backups
    run: |
      for id in 0 1 2; do kimberlite-cli backup list --replica-id $id; done | tee /tmp/backups
      newest=$(grep 'on the disk.*intact' /tmp/backups | grep -oE '[0-9]{4}-[0-9]{2}-[0-9]{2} [0-9:]+' | sort | tail -1)
      hours=$((($(date +%s) - $(date -d "$newest" +%s)) / 3600))
      if [ "$hours" -ge 24 ]; then echo "backup $hours hours old: do not start" | tee -a /tmp/objections; fi
    expect: { match: ["on the disk +2026-02-0[1-4] .*intact", "hours old: do not start"], no_match: ["on the disk +2026-02-0[56]"] }
resolve:
  - id: put-it-off
    run: |
      if [ -s /tmp/objections ]; then
          open-ticket --title "upgrade to v0.4.0 not begun" "$(cat /tmp/objections)"
          post-update --channel "#kimberlite-incidents" "upgrade to v0.4.0 put off, disk of replica 1 and backup job first"
      else
          kubectl set image statefulset/kimberlite kimberlite=kimberlite/server:v0.4.0 -n production
          kubectl rollout status statefulset/kimberlite -n production
      fi
  - id: nothing-was-touched
    run: |
      kubectl get pods -n production
      kubectl get pods -n production -o custom-columns='NAME:.metadata.name,IMAGE:.spec.containers[0].image'
      kimberlite-cli cluster version
    expect:
      match: ["^kimberlite-0 +1/1 +Running +0 ", "^kimberlite-1 +1/1 +Running +0 ", "^kimberlite-2 +1/1 +Running +0 ", "cluster_version: v0.3.0"]
      no_match: ["v0.4.0"]
recovered: { within: 60s, release: v0.3.0 }
heals_alone: nothing is broken and nothing is begun; what is rehearsed is the decision, and it changes no replica
must_reach: ["fault:disk.slow", "fault:backup.job-fails"]
properties: [INV-QUORUM-KEPT]
variants:
  safe: {follows: correction}
