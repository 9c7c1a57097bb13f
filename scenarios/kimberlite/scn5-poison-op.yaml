# yaml-language-server: $schema=../scenario.schema.json
id: scn5-poison-op
system: kimberlite
title: One operation kills every replica that executes it; the same assertion twice is a matter for engineering
severity: P0
covers: [scn5-poison-op]
why: >-
  A client's append meets a defect in the product's code. The leader stops by its own assertion as it executes the
  operation, the next leader comes to the same operation and stops as well, and the third replica has no quorum
  (AMB-POISON-OP). The text knows one affected replica: isolating it is refused, a restart meets the operation again, a
  backup plus the log replays it, and dropping it on one replica alone would part the histories. The text's last step
  that helps is the escalation, and nothing after it repairs. The smallest correction: compare the assertion across
  replicas before anything else, call engineering at once, keep the evidence of both, start nothing, and start again
  with a build that executes the operation.
cluster: {replicas: 3, clients: 3, restart: 'no'}
load: {think_min: 1s, think_max: 3s}
prepare:
  - {id: warm-up, run: sleep 60}
inject:
  - label: poison
    fault: process.poison-op
    on: {mark: prepared, after: '{1..20 s}'}
    target: all-replicas
signals:
  rules: [ALERT-ASSERTION, ALERT-ASSERTION-MENDED, ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-NO-LEADER-MENDED, ALERT-ALL-DOWN-MENDED, ALERT-CHECKSUM, ALERT-CLOCK-OFFSET]
  must_fire:
    - {id: ALERT-ASSERTION-MENDED, within: 60s}
    - {id: ALERT-QUORUM-LOST, within: 120s}
  may_fire: [ALERT-REPLICA-UNHEALTHY, ALERT-NO-LEADER-MENDED]
operator: {after_alert: [ALERT-ASSERTION-MENDED], reaction: 120s}
diagnose:
  - id: acknowledge
    run: ack-alert ALERT-ASSERTION-MENDED
  - id: how-many
    run: kimberlite-cli cluster status
    expect: {match: ['quorum: lost']}
  - id: platform
    run: escalate --to "Platform Engineering Lead" P0, quorum lost
  - id: the-same-assertion
    run: |
      for id in 0 1 2; do
          ssh replica-$id.kimberlite.prod 'journalctl -u kimberlite --since "10 minutes ago" | grep -o "assertion failed.*"' || true
      done
    expect: {match: ['^assertion failed: (event_bytes <= segment_bytes \(op \d+\))\nassertion failed: \1$']}
  - id: engineering
    run: escalate --to "Kimberlite Engineering" P0, the same assertion on two replicas
  - id: evidence
    run: |
      for id in 0 1 2; do
          kimberlite-cli debug dump-state --replica-id $id > /tmp/assertion-failure-replica-$id.json
          kimberlite-cli storage export --replica-id $id --output /tmp/storage-export-$id.tar.gz
      done
      jq '[.source, .stop_cause, .disk.damaged]' -c /tmp/assertion-failure-replica-*.json
    expect: {match: ['(\["core","assertion",0\]\n.*){2}']}
  - id: no-hardware
    run: |
      for id in 0 1; do
          ssh replica-$id.kimberlite.prod "smartctl -a /dev/nvme0n1"
      done
    expect: {match: ['(Integrity Errors: +0\n[^]*){2}']}
resolve:
  - id: ticket
    run: >-
      open-ticket --title "the same assertion on two replicas: one operation kills whoever executes it"
      /tmp/assertion-failure-replica-0.json /tmp/assertion-failure-replica-1.json
    not_load_bearing: the record for those who come later; the cluster does not need it
  - id: touch-nothing
    run: "decide nothing is restarted, isolated or restored: it would meet the same operation"
    not_load_bearing: a decision not to act; the commands that it forbids are not among the steps
  - id: corrected-build
    run: |
      sleep 2400
      mend poison
    timeout: 1h
    expect: {match: ['mended: poison']}
  - id: the-survivor-first
    on: replica-2.kimberlite.prod
    run: systemctl restart kimberlite
  - id: start
    run: |
      for id in 0 1; do
          ssh replica-$id.kimberlite.prod "systemctl start kimberlite"
      done
      for id in 0 1 2; do
          timeout 120 kimberlite-cli replica status --replica-id $id --wait-healthy
      done
    expect: {match: ['("status": *"normal"[^]*){3}']}
  - id: executed
    run: |
      kimberlite-cli cluster status
      for id in 0 1 2; do
          ssh replica-$id.kimberlite.prod 'journalctl -u kimberlite --since "2 minutes ago" | grep -c "assertion failed"' || true
      done
    expect: {match: ['quorum: available \(3 of 3', '^0\n0\n0$']}
gates:
  - {id: p0-ack, act: ack-alert, within: 5m}
  # "Immediately" is read as one minute after the step that showed it.
  - {id: esc-quorum-lost, act: escalate, about: Platform Engineering Lead, within: 1m, after_step: how-many}
  - {id: esc-assertion, act: escalate, about: Kimberlite Engineering, within: 1m, after_step: the-same-assertion}
recovered: {within: 2h}
must_reach: ['fault:process.poison-op', assertion-failed, 'operator:executed', recovery-complete]
properties: [INV-EVIDENCE-FIRST]
variants:
  safe: {follows: correction}
