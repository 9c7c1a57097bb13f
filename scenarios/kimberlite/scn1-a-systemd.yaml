# yaml-language-server: $schema=../scenario.schema.json
id: scn1-a-systemd
system: kimberlite
title: A replica crashed; systemd starts it again
severity: P2
covers: [scn1-a-systemd]
why: >-
  A restart is harmless only when the replica reads back what it promised. Replica 2 crashes just after replica 1 was cut
  off, so for some operations its disk is one of the two copies that made them count. The operator restarts it with
  systemd; at that moment the primary dies and replica 1 returns, and the two elect. A replica that reads its superblock
  and journal brings the operations with it. One that starts blank, as the shipped product does where it does not read
  its durable state (AMB-AMNESIA), helps to elect a log without them. The text's watch never ends by itself; it gets a
  limit, and a look at whether the replica has caught up (AMB-NO-TIMEOUT-WATCH).
# No checkpoint is due before the crash: what the replica promised stands in its journal alone.
cluster: {replicas: 3, clients: 3, restart: 'no', checkpoint_ops: 192}
load: {think_min: 250ms, think_max: 600ms}
prepare:
  - {id: warm-up, run: sleep 10}
inject:
  - label: cut-off
    fault: net.partition
    on: {mark: prepared, after: '{1..5 s}'}
    target: [1]
    until: {mark: 'operator:restart', after: '{0..2000 ms}'}
    params: {shape: isolate-one}
  - label: crash
    fault: process.crash
    on: {mark: 'fault:net.partition', after: '{1000..3000 ms}'}
    target: [2]
    params: {cause: crash}
  - label: primary-dies
    fault: process.crash
    on: {mark: 'operator:restart'}
    target: [0]
    until: {mark: view-started, after: '{2..10 s}'}
    params: {cause: oom-kill}
signals:
  rules: [ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-ASSERTION-MENDED, ALERT-CHECKSUM, ALERT-CLOCK-OFFSET]
  must_fire:
    - {id: ALERT-REPLICA-UNHEALTHY, within: 75s}
  # With replica 1 cut off as well the quorum is gone until replica 2 is back.
  may_fire: [ALERT-QUORUM-LOST]
operator: {after_alert: [ALERT-REPLICA-UNHEALTHY], reaction: 20s}
diagnose:
  - id: status
    run: kimberlite-cli replica status --replica-id 2
    expect: {match: ['"status": *"unreachable"']}
  - id: look-at-the-host
    run: |
      ssh replica-2.kimberlite.prod
      top -n 1
      df -h
      dmesg | tail -50
      journalctl -u kimberlite -n 1000 --no-pager
    expect: {match: ['ERROR panic: index out of bounds \(.*\)$'], no_match: ['assertion failed', 'Out of memory', 'I/O error', '100%']}
resolve:
  - id: restart
    on: replica-2.kimberlite.prod
    run: systemctl restart kimberlite
  # The text's watch has no end of its own, and the literal variant's has none: it gets one (AMB-NO-TIMEOUT-WATCH).
  - id: watch
    run: timeout 60 kimberlite-cli replica status --replica-id 2 --watch || test $? = 124
    expect: {match: ['"recovering"[^]*"normal"(?![^]*"status")']}
  # Normal is not yet caught up: the text stops before that.
  - id: caught-up
    run: |
      timeout 30 kimberlite-cli replica status --replica-id 2 --wait-healthy
      kimberlite-cli cluster status
    expect: {match: ['"status": *"normal"', 'quorum: available \(3 of 3']}
    not_load_bearing: looks only
recovered: {within: 120s}
must_reach: ['fault:process.crash', 'fault:net.partition', recovery-complete, view-started]
variants:
  safe:
    title: A replica crashed; systemd starts it again, and it reads its durable state before it votes
  literal:
    title: The same restart on a product that does not read its durable state
    instruction: Runbook, Scenario 1, option A
    grounds:
      symptoms: fewer than three replicas are healthy
      assumes: A restarted replica starts with an empty log. We read that in the source and did not run it.
    guards_off: [durable-restart]
    must_reach: ['fault:process.crash', 'fault:net.partition', blank-restart]
    # As printed: nobody ends the watch but the limit of the rehearsal.
    resolve:
      - id: restart
        on: replica-2.kimberlite.prod
        run: systemctl restart kimberlite
      - id: watch
        run: kimberlite-cli replica status --replica-id 2 --watch
        timeout: 1m
        expect: {code: 124, match: ['"status"']}
    fails: {property: INV-DURABLE-ACK, adversary: [cut-off, crash, primary-dies], seeds: every}
