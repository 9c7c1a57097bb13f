# yaml-language-server: $schema=../scenario.schema.json
id: ir-p2-schedule
system: kimberlite
title: The cause is unclear and waits for a maintenance window; the missing replica does not
severity: P2
covers: [ir-p2-schedule]
why: >-
  One replica of three has been killed, customers notice nothing, and nobody knows why it was killed. The text makes that a P2: a
  ticket, and the investigation in a window at least two hours away. What waits with it is the redundancy
  (AMB-SINGLE-DOWN-P2): no further failure is tolerated until then, and the second one is an outage that lasts until
  somebody is paged again. The smallest correction splits the two: evidence and restart now, as for a P1; the question
  why in the window. The second failure comes in both variants, between the page and the window.
# The anchor's production timings (AN-CLOCK-DEFAULTS), so that hours are cheap.
cluster: {replicas: 3, clients: 2, restart: 'no', heartbeat: 1s, election_timeout: 5s}
load: {think_min: 5s, think_max: 15s}
prepare:
  - {id: warm-up, run: sleep 90}
inject:
  - label: killed
    fault: process.crash
    on: {mark: prepared, after: '{1..20 s}'}
    target: [2]
    params: {cause: oom-kill}
  - label: second
    fault: process.crash
    on: {mark: 'alert:ALERT-REPLICA-UNHEALTHY', nth: 1, after: '{40..100 m}'}
    target: [1]
    params: {cause: oom-kill}
signals:
  rules: [ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-ALL-DOWN-MENDED, ALERT-NO-LEADER-MENDED, ALERT-VIEW-CHANGE-STORM-MENDED, ALERT-ASSERTION-MENDED, ALERT-CHECKSUM, ALERT-CLOCK-OFFSET, ALERT-DISK-P3]
  must_fire:
    - {id: ALERT-REPLICA-UNHEALTHY, within: 90s}
operator: {after_alert: [ALERT-REPLICA-UNHEALTHY], reaction: 5m}
diagnose:
  - id: acknowledge
    run: ack-alert ALERT-REPLICA-UNHEALTHY
  - id: confirm
    run: kimberlite-cli cluster status
    expect: {match: ['leader: replica 0', 'quorum: available \(2 of 3', '^2 +unreachable']}
  - id: no-reason-in-the-logs
    run: |
      ssh replica-2.kimberlite.prod "journalctl -u kimberlite -n 50 --no-pager"
      ssh replica-2.kimberlite.prod "dmesg | tail -5"
    expect: {match: ['Out of memory: Killed process'], no_match: ['assertion failed', 'disk error']}
  - id: recent-changes
    run: |
      for id in 0 1 2; do
          echo "replica $id: $(ssh replica-$id.kimberlite.prod "cat /etc/kimberlite/environment 2>/dev/null" | wc -l)"
      done
    expect: {match: ['replica 0: 0\nreplica 1: 0\nreplica 2: 0']}
resolve:
  - id: redundancy-now
    on: replica-2
    run: |
      systemctl restart kimberlite
      timeout 120 kimberlite-cli replica status --replica-id 2 --wait-healthy
    expect: {match: ['"status": *"normal"']}
  - id: the-question-why-later
    run: open-ticket --title "why was replica 2 killed for memory" logs, no cause found yet
  - id: the-window
    run: sleep 7200
    timeout: 3h
  - id: matching-scenario
    run: |
      kimberlite-cli cluster status
      ssh replica-1.kimberlite.prod "systemctl restart kimberlite"
      timeout 120 kimberlite-cli replica status --replica-id 1 --wait-healthy
    expect: {match: ['quorum: available \(2 of 3', '^1 +unreachable', '"status": *"normal"']}
  - id: after-the-window
    run: |
      kimberlite-cli cluster status
      open-ticket --title "runbook: two replicas killed for memory within two hours" a missing replica of three is a P1
    expect: {match: ['quorum: available \(3 of 3']}
    not_load_bearing: it looks once more and updates the runbook
gates:
  - {id: p2-ticket, act: open-ticket, within: 2h}
recovered: {within: 4h}
must_reach: ['fault:process.crash', 'operator:matching-scenario', recovery-complete]
properties: [INV-QUORUM-KEPT, INV-REDUNDANCY-RESTORED]
variants:
  safe: {}
  literal:
    title: Ticket and window only; the second failure finds one replica of three left
    instruction: Runbook, P2, step 3, maintenance window
    grounds:
      symptoms: a single replica is down, or there is moderate lag or configuration drift
      assumes: >-
        A second replica dies before the maintenance window, and the operator does not try the quick fix that the runbook
        names first.
    must_reach: ['fault:process.crash', 'operator:the-window']
    resolve:
      - id: the-question-why-later
        run: open-ticket --title "why was replica 2 killed for memory" logs, no cause found yet
      - id: the-window
        run: sleep 7200
        timeout: 3h
      - id: matching-scenario
        on: replica-2
        run: systemctl restart kimberlite
    signals:
      rules: [ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-ALL-DOWN-MENDED, ALERT-NO-LEADER-MENDED, ALERT-VIEW-CHANGE-STORM-MENDED, ALERT-ASSERTION-MENDED, ALERT-CHECKSUM, ALERT-CLOCK-OFFSET, ALERT-DISK-P3]
      must_fire:
        - {id: ALERT-REPLICA-UNHEALTHY, within: 90s}
      may_fire: [ALERT-QUORUM-LOST, ALERT-NO-LEADER-MENDED]
    fails: {property: INV-REDUNDANCY-RESTORED, adversary: [killed, second], seeds: every}
