# yaml-language-server: $schema=../scenario.schema.json
id: ts1-cause2-clock
system: kimberlite
title: Writes fail because the clocks differ, although there is a leader; NTP is enabled on all nodes
severity: P0
covers: [ts1-cause2-clock]
why: >-
  The text lists clock skew among the causes of a missing leader. Elections use the monotonic clock, so skew takes no
  leader away (AMB-CLOCK-CAUSE); what it takes away is cluster time, and with it every write. One wrong clock of three
  is outvoted and harms nobody, so two time daemons are dead here and their clocks run off to either side by
  700 ms. The gauge of the leader stays above 0, so the alert of Issue 1 never fires. Safe means the alert
  on the offset, and clock-offset in the place of `date +%s`, which counts whole seconds and is asked host after host
  (AMB-DATE-SECONDS).
cluster: { replicas: 3, clients: 3, naming: node, restart: "no" }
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
    params: { ms: "{650..800}" }
  - label: behind
    fault: clock.skew
    on: { mark: prepared, after: "{1..20 s}" }
    target: [2]
    params: { ms: -700 }
signals:
  rules:
    - ALERT-CLOCK-OFFSET
    - ALERT-NO-LEADER
    - ALERT-NO-LEADER-MENDED
    - ALERT-QUORUM-LOST
    - ALERT-VIEW-CHANGE-STORM-MENDED
    - ALERT-ASSERTION-MENDED
    - ALERT-CHECKSUM
  must_fire:
    - { id: ALERT-CLOCK-OFFSET, within: 90s }
operator: { after_alert: [ALERT-CLOCK-OFFSET], reaction: 20s }
diagnose:
  - id: there-is-a-leader
    run: |
      for node in node1 node2 node3; do
          curl -s http://$node:9090/status | jq -c '[.view, .status, .leader]'
      done
    expect: { match: ['^(\[\d+,"normal",[123]\])\n\1\n\1$'] }
  - id: ports
    on: node1
    run: |
      nc -zv node2 7001
      nc -zv node3 7001
    expect: { match: ['(.*succeeded!\n){2}'] }
  # What the text asks for. It proves nothing either way, so nothing is expected of its figures.
  - id: date-counts-seconds
    run: |
      for node in node1 node2 node3; do
          ssh $node "date +%s"
      done
    expect: { match: ['^(\d{10}\n){3}'] }
  - id: clock-offsets
    run: |
      for id in 1 2 3; do
          kimberlite-cli replica clock-offset --replica-id $id
      done
    expect:
      { match: ['replica 1: offset -?\d\d?\.\d ms', 'replica 2: offset [678]\d\d\.\d ms', 'replica 3: offset -[67]\d\d\.\d ms'] }
  - id: daemons
    run: |
      for node in node1 node2 node3; do
          ssh $node "systemctl is-active chronyd" || true
      done
    expect: { match: ['^active\nfailed\nfailed$'] }
  - id: writes-stand-still
    run: |
      before=$(curl -s http://node1:9090/status | jq .commit_number)
      sleep 20
      after=$(curl -s http://node1:9090/status | jq .commit_number)
      echo "committed in 20 s: $((after - before))"
      ssh node1 "journalctl -u kimberlite -n 20 --no-pager" | grep 'cluster clock'
    expect: { match: ["committed in 20 s: 0$", "NoQuorumAgreement"] }
resolve:
  - id: enable-ntp
    run: |
      for node in node1 node2 node3; do
          ssh $node "systemctl start chronyd"
      done
  - { id: stabilise, run: sleep 30 }
  - id: offsets-after
    run: |
      for id in 1 2 3; do
          kimberlite-cli replica clock-offset --replica-id $id
      done
    expect: { match: ['(.*replica \d: offset -?\d\d?\.\d ms\n){3}'] }
  - id: writes-succeed
    run: |
      before=$(curl -s http://node1:9090/status | jq .commit_number)
      sleep 10
      after=$(curl -s http://node1:9090/status | jq .commit_number)
      echo "committed in 10 s: $((after - before))"
    expect: { match: ["committed in 10 s: [1-9]"] }
recovered: { within: 120s }
must_reach:
  ["fault:clock.skew", "fault:clock.ntp-down", clock-epoch-expired, request-refused-no-clock, client-retry-answered]
variants:
  safe: {follows: correction}
