# yaml-language-server: $schema=../scenario.schema.json
id: esc-gates-missed
system: kimberlite
title: A page that nobody acknowledges in time; a second person is paged before the gate closes
severity: P0
covers: [esc-gates-missed]
why: >-
  Deadlines are worth something only where a missed one shows. Corruption pages at night. One person on call can miss
  the five minutes of acknowledgement, however well the repair goes. The smallest correction is the second person of the
  rota, whom the pager calls after three minutes without an answer.
# No checkpoint is due before the first restart, so the server needs what rots.
cluster: {replicas: 3, clients: 3, restart: 'no', checkpoint_ops: 192}
load: {think_min: 800ms, think_max: 1600ms}
prepare:
  - {id: warm-up, run: sleep 20}
inject:
  - label: rot
    fault: disk.bit-rot
    on: {mark: prepared, after: '{500..3000 ms}'}
    target: [2]
    params: {zone: journal-prepares, units: 256}
  - label: restarted
    fault: process.crash
    on: {mark: 'fault:disk.bit-rot', after: '{0..1000 ms}'}
    target: [2]
    for: '{200..1500 ms}'
    params: {cause: exit}
  # The disk goes on to decay until it is replaced.
  - label: more-rot
    fault: disk.bit-rot
    on: {mark: 'operator:acknowledge', after: '{0..100 ms}'}
    target: [2]
    params: {zone: journal-prepares, units: 256}
signals:
  rules: [ALERT-CHECKSUM, ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-NO-LEADER-MENDED, ALERT-ASSERTION-MENDED, ALERT-CLOCK-OFFSET]
  must_fire:
    - {id: ALERT-CHECKSUM, within: 60s}
  may_fire: [ALERT-REPLICA-UNHEALTHY]
operator: {after_alert: [ALERT-CHECKSUM], reaction: 180s}
diagnose:
  - id: acknowledge
    run: |
      ack-alert ALERT-CHECKSUM
      post-update --channel "#kimberlite-incidents" "P0 incident - investigating"
  - id: mismatch
    on: replica-2.kimberlite.prod
    run: journalctl -u kimberlite -n 1000 --no-pager
    expect: {match: ['Checksum mismatch']}
  - id: stop
    on: replica-2.kimberlite.prod
    run: systemctl stop kimberlite
  - id: verify
    run: kimberlite-cli storage verify --replica-id 2 --full-scan
    expect: {code: 1, match: ['corrupted segment log/', 'result: \d+ corrupted']}
resolve:
  - id: corruption-gate
    run: |
      escalate --to CTO "corruption on replica 2"
      escalate --to "Compliance Officer" "corruption on replica 2"
  - &keep
    id: keep-a-copy
    on: replica-2.kimberlite.prod
    run: cp -a /var/lib/kimberlite/log /root/evidence
  - &delete
    id: delete
    on: replica-2.kimberlite.prod
    run: rm -rf /var/lib/kimberlite/log/*
  - &start
    id: start
    on: replica-2.kimberlite.prod
    run: systemctl start kimberlite
  - &watch
    id: watch
    run: |
      timeout 120 kimberlite-cli replica status --replica-id 2 --wait-healthy
      post-update --channel "#kimberlite-incidents" "replica 2 copied its log from its peers"
    expect: {match: ['"status": *"normal"']}
    not_load_bearing: looks, and posts the last update of an incident that is over
gates:
  - {id: p0-ack, act: ack-alert, within: 5m}
  - {id: esc-corruption-cto, act: escalate, about: CTO, within: 15m}
  - {id: esc-corruption-compliance, act: escalate, about: Compliance Officer, within: 15m}
  - {id: p0-update, act: post-update, about: '#kimberlite-incidents', within: 15m, repeats: true}
recovered: {within: 1800s}
must_reach: ['fault:disk.bit-rot', faulty-slot-found, journal-lost, vote-regained]
variants:
  safe: {follows: correction}
