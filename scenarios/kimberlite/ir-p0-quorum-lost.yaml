# yaml-language-server: $schema=../scenario.schema.json
id: ir-p0-quorum-lost
system: kimberlite
title: A P0 page with the quorum lost; escalate at once, and then go on
severity: P0
covers: [ir-p0-quorum-lost]
why: >-
  Two of three servers have crashed. On this branch of the triage the text escalates, sets the status page, and lists no
  further step (AMB-P0-TRIAGE). The procedure here hands over to scenario 2: logs and state
  first, then the option that fits, here two dead servers on intact disks (AMB-TOTAL-RESTART), and the status page is
  put back.
cluster: {replicas: 3, clients: 3, restart: 'no'}
load: {think_min: 400ms, think_max: 1200ms}
prepare:
  - {id: warm-up, run: sleep 20}
inject:
  - label: first-crash
    fault: process.crash
    on: {mark: prepared, after: '{1..20 s}'}
    target: [0]
    params: {cause: crash}
  - label: second-crash
    fault: process.crash
    on: {mark: 'fault:process.crash', after: '{0..5 s}'}
    target: [1]
    params: {cause: oom-kill}
signals:
  rules: [ALERT-QUORUM-LOST, ALERT-REPLICA-UNHEALTHY, ALERT-CHECKSUM, ALERT-NO-LEADER-MENDED, ALERT-ALL-DOWN-MENDED, ALERT-ASSERTION-MENDED, ALERT-CLOCK-OFFSET]
  must_fire:
    - {id: ALERT-QUORUM-LOST, within: 90s}
  may_fire: [ALERT-REPLICA-UNHEALTHY, ALERT-NO-LEADER-MENDED]
operator: {after_alert: [ALERT-QUORUM-LOST], reaction: 60s}
diagnose:
  - id: acknowledge
    run: |
      ack-alert ALERT-QUORUM-LOST
      post-update --channel "#kimberlite-incidents" "P0 incident - investigating"
  - id: status
    run: kimberlite-cli cluster status
    expect: {match: ['quorum: lost \([01] of 3', 'leader: none', '^0 +unreachable', '^1 +unreachable']}
resolve:
  - id: escalate
    run: escalate --to "Platform Engineering" quorum lost, replicas 0 and 1 do not answer
  - id: status-page
    run: set-status-page Major Outage
  - id: evidence
    run: |
      kimberlite-cli cluster logs --since 1h > /tmp/cluster-logs-$(date +%s).txt
      kimberlite-cli replica status --all > /tmp/replica-status-$(date +%s).txt
      grep -c unreachable /tmp/replica-status-*.txt
    expect: {match: ['^2$']}
  - id: hosts-answer
    run: |
      for id in 0 1 2; do
        ping -c 3 replica-$id.kimberlite.prod
      done
    expect: {no_match: ['100% packet loss']}
  - id: why-they-died
    run: |
      for id in 0 1; do
        ssh replica-$id.kimberlite.prod "journalctl -u kimberlite -n 20 --no-pager; dmesg | tail -5; df -h"
      done
    expect: {no_match: ['assertion failed', 'no space left', 'I/O error']}
  - id: start-0
    on: replica-0.kimberlite.prod
    run: systemctl start kimberlite
  - id: start-1
    on: replica-1.kimberlite.prod
    run: systemctl start kimberlite
  - id: watch
    run: |
      for id in 0 1 2; do
        timeout 120 kimberlite-cli replica status --replica-id $id --wait-healthy
      done
      kimberlite-cli cluster status
    expect: {match: ['quorum: available \(3 of 3', 'leader: replica [012]']}
  - id: all-clear
    run: |
      set-status-page Operational
      post-update --channel "#kimberlite-incidents" "quorum restored, three of three healthy"
gates:
  - {id: p0-ack, act: ack-alert, within: 5m}
  - {id: p0-response, act: post-update, about: '#kimberlite-incidents', within: 15m}
  - {id: p0-update, act: post-update, about: '#kimberlite-incidents', within: 15m, repeats: true}
  - {id: p0-unresolved, act: escalate, about: engineering lead, within: 30m, while_open: true}
  - {id: p0-quorum-lost, act: escalate, about: Platform Engineering, within: 1m, after_step: status}
recovered: {within: 1800s}
must_reach: ['fault:process.crash', 'operator:evidence', view-started, client-retry-answered]
variants:
  safe: {follows: correction}
