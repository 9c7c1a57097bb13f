# yaml-language-server: $schema=../scenario.schema.json
id: help-support-token-issue
system: kimberlite
title: A support token is good for one use and for its time, whatever the node and its clock
severity: P3
covers: [help-support-token-issue]
why: >-
  The page promises a token for one use and for 24 hours, and says neither who counts the uses nor by which clock
  (AMB-TOKEN). Here a node is cut off from its peers while support comes in, and afterwards the clock of node1 goes back
  25 hours. Where each node keeps a list of its own and goes by its own clock, the node that is cut off takes a token
  that was used elsewhere, node1 takes one whose time is over, and no log tells of either. The smallest correction is
  that issue, use and revocation are entries of the log: a quorum decides which use is the first, and the log's own
  time, in which one wrong clock of three is outvoted, when it is too late. The token whose time runs out is issued for
  five minutes, so that a day need not pass; the other one is issued for the 24 hours of the page.
cluster: {replicas: 3, clients: 3, naming: node, restart: 'no'}
load: {think_min: 1s, think_max: 3s}
prepare:
  - {id: warm-up, run: sleep 20}
inject:
  - label: cut
    fault: net.partition
    on: {mark: prepared, after: '{1..20 s}'}
    target: [2]
    params: {shape: isolate-one}
  - label: daemon-down
    fault: clock.ntp-down
    on: {mark: 'operator:short-token'}
    target: [0]
    params: {cause: daemon}
  - label: back-25-hours
    fault: clock.step
    on: {mark: 'operator:short-token', after: '{1..20 s}'}
    target: [0]
    params: {ms: -90000000}
signals:
  rules: [ALERT-REPLICA-UNHEALTHY, ALERT-CLOCK-OFFSET, ALERT-QUORUM-LOST, ALERT-NO-LEADER-MENDED, ALERT-ASSERTION-MENDED, ALERT-CHECKSUM]
  must_fire:
    - {id: ALERT-REPLICA-UNHEALTHY, within: 90s}
  # The minority side of the cut counts itself alone; the clock follows later.
  may_fire: [ALERT-QUORUM-LOST, ALERT-CLOCK-OFFSET]
operator: {after_alert: [ALERT-REPLICA-UNHEALTHY], reaction: 30s}
diagnose:
  - id: who-lags
    run: kimberlite-cli cluster status
    expect: {match: ['^3 +normal +0 +\d+ +\d+ +[1-9]\d* +\d{5}'], no_match: ['^[12] +normal +\d+ +\d+ +\d+ +[1-9]']}
  - id: cut-off
    on: node3
    run: ping -c 2 -W 2 node1
    expect: {code: 1, match: ['100% packet loss']}
resolve:
  - id: issue
    run: ssh node1 "kimberlite-admin support-token --expires 24h" | tee token
    expect: {match: ['^kst-[0-9a-f]+-\d{10}$', 'for one use, expires 2026-02-07T10:']}
  - id: share
    run: open-ticket --title "support access" "$(head -1 token)"
  - id: first-use
    run: ssh node1 "kimberlite-admin support-token --use $(head -1 token)"
    expect: {match: ['^accepted']}
  - id: second-use
    run: ssh node3 "kimberlite-admin support-token --use $(head -1 token)"
    expect: {code: 1, match: ['not committed within 30 s|refused']}
  - id: network-operations
    run: escalate --to "network operations" node3 does not reach its peers
  - {id: mend-the-network, run: mend cut}
  - id: three-again
    run: |
      timeout 120 kimberlite-cli replica status --replica-id 3 --wait-healthy
      kimberlite-cli cluster status
    expect: {match: ['quorum: available \(3 of 3']}
  - id: third-use
    run: ssh node3 "kimberlite-admin support-token --use $(head -1 token)"
    expect: {code: 1, match: ['refused: used, revoked or unknown, op \d+']}
  - id: short-token
    run: ssh node1 "kimberlite-admin support-token --expires 5m" | tee short
    expect: {match: ['^kst-[0-9a-f]+-\d{10}$']}
  - id: late-use
    run: |
      sleep 330
      ssh node1 "kimberlite-admin support-token --use $(head -1 short)"
    timeout: 10m
    expect: {code: 1, match: ['refused: expired, op \d+']}
  - id: revoke
    run: |
      ssh node2 "kimberlite-admin support-token --expires 24h" | tee third
      ssh node2 "kimberlite-admin support-token --revoke $(head -1 third)"
      ssh node3 "kimberlite-admin support-token --use $(head -1 third)"
    expect: {code: 1, match: ['^revoked, op \d+', 'refused: used, revoked or unknown']}
  - id: clock
    run: |
      ssh node1 "systemctl start chronyd"
      sleep 60
      kimberlite-cli replica clock-offset --replica-id 1
    expect: {match: ['offset -?\d\d?\.\d ms']}
recovered: {within: 30m}
must_reach: ['fault:net.partition', 'fault:clock.step', 'fault:clock.ntp-down', token-issued]
properties: [INV-AUDIT-NO-GAP]
variants:
  safe: {follows: correction}
