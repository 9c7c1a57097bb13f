# yaml-language-server: $schema=../scenario.schema.json
id: scn3-network
system: kimberlite
title: A congested, flapping network changes the leader every few seconds; a longer election timeout for the emergency
severity: P1
covers: [scn3-network]
why: >-
  Links between the replicas are slow and fall silent again and again for longer than the election timeout, so views
  change every few seconds. The history of view changes shows it, the clocks are right, and the round trips between the
  replicas (not those from the operator's desk, which stay short) are above 100 ms. The emergency setting of 2000 ms is an increase
  only because the value in force is 1000 (AMB-ELECTION-2000): the rehearsal reads it first. It must outlast the silences.
  As a change through the log it may be refused in the middle of a view change (AMB-CONFIG-DURING-STORM), so it is asked
  for until it commits. The network is mended by people. The smallest corrections are two: the alert,
  which as written asks for more than ten view changes a second and never fires (AMB-VC-RATE, the literal variant), and
  the last step that the text lacks, which puts the former timeout back.
cluster: { replicas: 3, clients: 3, restart: "no" }
load: { think_min: 200ms, think_max: 800ms }
prepare:
  - { id: warm-up, run: sleep 20 }
inject:
  - label: congestion
    fault: net.degrade
    on: { mark: prepared, after: "{1..30 s}" }
    target: all-replicas
    params: { latencyUsMin: "{60..100 ms}", latencyUsMean: "{110..150 ms}" }
  - label: flapping
    fault: net.flap
    on: { mark: "fault:net.degrade" }
    target: all-replicas
    params: { upUs: "{1800..2200 ms}", downUs: "{1350..1500 ms}" }
signals:
  rules:
    - ALERT-VIEW-CHANGE-STORM
    - ALERT-VIEW-CHANGE-STORM-MENDED
    - ALERT-CLOCK-OFFSET
    - ALERT-ASSERTION-MENDED
    - ALERT-CHECKSUM
    - ALERT-REPLICA-UNHEALTHY
    - ALERT-QUORUM-LOST
    - ALERT-NO-LEADER-MENDED
  must_fire:
    - { id: ALERT-VIEW-CHANGE-STORM-MENDED, within: 300s }
  may_fire: [ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-NO-LEADER-MENDED]
operator: { after_alert: [ALERT-VIEW-CHANGE-STORM-MENDED], reaction: 30s }
diagnose:
  - id: view-changes
    run: kimberlite-cli cluster view-changes --since 10m
    expect:
      {
        match:
          [
            'no heartbeat from the primary of view (\d+)[\s\S]*no heartbeat from the primary of view (?!\1)\d+',
            '^[1-9]\d+ view changes',
          ],
      }
  - id: clock-offsets
    run: |
      for id in 0 1 2; do
          kimberlite-cli replica clock-offset --replica-id $id
      done
    expect: { match: ['0: offset -?\d\d?\.\d ms$', '1: offset -?\d\d?\.\d ms$', '2: offset -?\d\d?\.\d ms$'] }
  - id: round-trips
    on: replica-0.kimberlite.prod
    run: |
      for id in 0 1 2; do
          ping -c 10 replica-$id.kimberlite.prod | grep avg
      done
    expect: { match: ['= [\d.]+/0\.\d+/.*\n.*= [\d.]+/[1-9]\d\d\.\d+/.*\n.*= [\d.]+/[1-9]\d\d\.\d+/'] }
resolve:
  - id: call-the-network
    run: escalate --to "network operations" check switch ports and congestion between the replicas
  - id: read-the-timeout
    run: kimberlite-cli cluster config get election-timeout-ms
    expect: { match: ["^1000$"] }
  - id: emergency-timeout
    run: |
      until kimberlite-cli cluster config set election-timeout-ms 2000; do
          sleep 2
      done
    expect: { match: ["election-timeout-ms: 1000 -> 2000 .*applied on [23] of 3 replicas"] }
  - id: the-storm-is-over
    run: |
      sleep 60
      kimberlite-cli cluster view-changes --since 30s
    expect: { match: ["^0 view changes"] }
  - { id: mend-the-flapping, run: mend flapping }
  - { id: mend-the-congestion, run: mend congestion }
  - id: round-trips-after
    on: replica-0.kimberlite.prod
    run: ping -c 10 replica-1.kimberlite.prod | grep avg
    expect: { match: ['= [\d.]+/\d\.\d+/'] }
  - id: revert-the-timeout
    run: kimberlite-cli cluster config set election-timeout-ms 1000
    expect: { match: ["election-timeout-ms: 2000 -> 1000 .*applied on 3 of 3 replicas"] }
recovered: { within: 600s }
must_reach: ["fault:net.degrade", "fault:net.flap", view-change-started, view-started, view-joined]
variants:
  safe: {}
  literal:
    title: The storm alert as written, more than ten view changes a second
    instruction: Runbook, Scenario 3, the alert
    grounds:
      symptoms: the leader changes every few seconds
      checks: [{step: view-changes}]
      rule: ALERT-VIEW-CHANGE-STORM
      printed: |
        rate(kimberlite_consensus_view_changes_total[5m]) > 10
      cites:
        - >-
          Prometheus, Functions, rate (https://prometheus.io/docs/prometheus/latest/querying/functions/#rate). The result is
          an average per second.
      happens: >-
        rate() is per second, so the alert needs more than 3,000 view changes in five minutes. It stays silent while the
        leader changes every few seconds, which is the symptom that the section describes.
      correction: |
        increase(kimberlite_consensus_view_changes_total[5m]) > 10
    signals:
      rules: [ALERT-VIEW-CHANGE-STORM, ALERT-CLOCK-OFFSET, ALERT-ASSERTION-MENDED, ALERT-CHECKSUM]
      must_fire:
        - { id: ALERT-VIEW-CHANGE-STORM, within: 360s }
    # No alert calls anybody, so the operator comes at a fixed time and watches.
    operator: { start: 355s }
    diagnose:
      - id: view-changes
        run: kimberlite-cli cluster view-changes --since 5m | tail -8
        expect: { match: ['^([3-9]\d|\d{3}) view changes'] }
      - { id: wait, run: sleep 90 }
    resolve: []
    fails: { property: INV-ALERT-FIRES, adversary: [congestion, flapping], seeds: every }
