# yaml-language-server: $schema=../scenario.schema.json
id: scn3-clock
system: kimberlite
title: Clocks disagree, no epoch can be installed and writes stall; the time daemons are restarted
severity: P1
covers: [scn3-clock]
why: >-
  Election timers are monotonic, so a skewed wall clock changes no view (AMB-CLOCK-CAUSE). What it can stop is the
  assignment of timestamps: when no quorum of clocks agrees within 500 ms, the last epoch of cluster time expires after
  30 s and the primary refuses every write. One bad clock of three is outvoted and harms nobody, so the rehearsal takes
  a skew on two replicas, by different amounts, with their time daemons dead. Safe means: the alert is the
  one on the clock offset, and the diagnosis tells a stall without view changes from a storm.
cluster: { replicas: 3, clients: 3, restart: "no" }
load: { think_min: 100ms, think_max: 400ms }
prepare:
  - { id: warm-up, run: sleep 20 }
inject:
  - label: ntp-down
    fault: clock.ntp-down
    on: { mark: prepared }
    target: [1, 2]
    params: { cause: daemon }
  - label: ahead
    fault: clock.skew
    on: { mark: prepared, after: "{1..20 s}" }
    target: [1]
    params: { ms: "{600..900}" }
  - label: far-ahead
    fault: clock.skew
    on: { mark: prepared, after: "{1..20 s}" }
    target: [2]
    params: { ms: "{1500..1800}" }
signals:
  rules:
    - ALERT-CLOCK-OFFSET
    - ALERT-VIEW-CHANGE-STORM
    - ALERT-VIEW-CHANGE-STORM-MENDED
    - ALERT-REPLICA-UNHEALTHY
    - ALERT-QUORUM-LOST
    - ALERT-ASSERTION-MENDED
    - ALERT-CHECKSUM
  must_fire:
    - { id: ALERT-CLOCK-OFFSET, within: 90s }
operator: { after_alert: [ALERT-CLOCK-OFFSET], reaction: 20s }
diagnose:
  - id: view-changes
    run: kimberlite-cli cluster view-changes --since 10m
    expect: { no_match: ["no heartbeat", "did not begin", "partitioned"] }
  - id: clock-offsets
    run: |
      for id in 0 1 2; do
          kimberlite-cli replica clock-offset --replica-id $id
      done
    expect:
      match:
        [
          'replica 0: offset -?\d\d?\.\d ms',
          'replica 1: offset [6-9]\d\d\.\d ms',
          'replica 2: offset 1[5-8]\d\d\.\d ms',
        ]
  - id: round-trips
    run: |
      for id in 0 1 2; do
          ping -c 10 replica-$id.kimberlite.prod | grep avg
      done
    expect: { match: ['= [\d.]+/\d\.\d+/'], no_match: ['= [\d.]+/\d\d+\.\d+/'] }
  - id: writes-stand-still
    run: |
      before=$(kimberlite-cli replica status --replica-id 0 | jq .commit_number)
      sleep 15
      after=$(kimberlite-cli replica status --replica-id 0 | jq .commit_number)
      echo "committed in 15 s: $((after - before))"
      ssh replica-0.kimberlite.prod "journalctl -u kimberlite -n 20 --no-pager" | grep 'cluster clock'
    expect: { match: ["committed in 15 s: 0$", "NoQuorumAgreement"] }
resolve:
  - id: restart-chrony
    run: |
      for id in 0 1 2; do
          ssh replica-$id.kimberlite.prod "systemctl restart chronyd"
      done
  - { id: stabilise, run: sleep 60 }
  - id: offsets-after
    run: |
      for id in 0 1 2; do
          kimberlite-cli replica clock-offset --replica-id $id
      done
    expect:
      {
        match:
          [
            'replica 0: offset -?\d\d?\.\d ms$',
            'replica 1: offset -?\d\d?\.\d ms$',
            'replica 2: offset -?\d\d?\.\d ms$',
          ],
      }
  - id: no-view-change-for-60s
    run: kimberlite-cli cluster view-changes --since 60s
    expect: { no_match: ["no heartbeat", "did not begin", "partitioned"] }
  - id: writes-go-on
    run: |
      before=$(kimberlite-cli replica status --replica-id 0 | jq .commit_number)
      sleep 10
      after=$(kimberlite-cli replica status --replica-id 0 | jq .commit_number)
      echo "committed in 10 s: $((after - before))"
    expect: { match: ["committed in 10 s: [1-9]"] }
recovered: { within: 180s }
must_reach:
  ["fault:clock.skew", "fault:clock.ntp-down", clock-epoch-expired, request-refused-no-clock, client-retry-answered]
variants:
  safe: {follows: correction}
