# yaml-language-server: $schema=../scenario.schema.json
id: ts6-cause2-torn-write
system: kimberlite
title: Power fails while a node writes; the torn tail repairs itself, and nothing may be deleted for it
severity: P0
covers: [ts6-cause2-torn-write]
why: >-
  The text knows a battery for next time and nothing for today (AMB-TORN-NO-STEPS). node2 loses power with records half
  written, more than once. Back from its disk it recognises the torn tail: those records were never
  synced, hence never promised, and what belongs to the log comes from node1. So the smallest correction is to wait and
  look. An operator who knows only the recovery from corruption takes the tail for corruption and deletes the log, on the
  one node that holds a second copy of what was acknowledged since node3 went down (AMB-WIPE-FOLLOWER). Then node1 dies and node3 returns.
# A record is several sectors, so that it tears when power fails between its write and its sync. No checkpoint is due
# before the log is deleted, so every entry on the disks still counts.
cluster: {replicas: 3, clients: 8, naming: node, restart: 'no', slot: 16KiB, journal_slots: 384, checkpoint_ops: 288}
disk: {fsync_min: 20ms, fsync_mean: 60ms}
load: {think_min: 5s, think_max: 10s, reads: 0%, body_min: 9KiB, body_max: 13KiB}
prepare:
  - {id: warm-up, run: sleep 10}
inject:
  # What the clients sent while the switch before them stood still is written all at once, and there the power fails.
  - label: switch-stalls
    fault: net.clog
    on: {mark: prepared, after: '{100..1000 ms}'}
    target: [3, 4, 5, 6, 7, 8, 9, 10]
    for: 10s
  - label: power-dips
    fault: host.power-loss
    on: {mark: 'fault:net.clog', after: '{10006..10018 ms}'}
    target: [1]
    params: {mode: mix, outageUs: '{1..3 s}', bootUs: '{1..3 s}'}
  - label: switch-stalls-again
    fault: net.clog
    on: {mark: 'fault:host.power-loss', after: '{9..12 s}'}
    target: [3, 4, 5, 6, 7, 8, 9, 10]
    for: 10s
  - label: power-fails
    fault: host.power-loss
    on: {mark: 'fault:net.clog', nth: 2, after: '{10006..10018 ms}'}
    target: [1]
    params: {mode: mix, outageUs: '{70..90 s}', bootUs: '{5..20 s}'}
  - label: third-node-down
    fault: host.down
    on: {mark: 'operator:counter', after: '{0..2000 ms}'}
    target: [2]
    until: {mark: 'operator:go-on', after: '{0..2000 ms}'}
    params: {mode: mix, bootUs: '{500..2000 ms}'}
  - label: leader-crashes
    fault: process.crash
    on: {mark: 'operator:go-on'}
    target: [0]
    params: {cause: oom-kill}
signals:
  rules: [ALERT-CHECKSUM, ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-NO-LEADER-MENDED, ALERT-ALL-DOWN-MENDED, ALERT-ASSERTION-MENDED, ALERT-CLOCK-OFFSET]
  must_fire:
    - {id: ALERT-REPLICA-UNHEALTHY, within: 180s}
  # When node3 is down as well and node1 dies.
  may_fire: [ALERT-QUORUM-LOST, ALERT-NO-LEADER-MENDED]
operator: {after_alert: [ALERT-REPLICA-UNHEALTHY], reaction: 5s}
diagnose:
  - id: no-power
    run: |
      for node in node1 node2 node3; do
          ping -c 2 -W 1 $node || true
      done
    expect: {match: ['--- node1[^%]* 0% packet loss', '--- node2[^%]* 100% packet loss', '--- node3[^%]* 0% packet loss']}
  - id: power-returns
    run: |
      until ssh node2 "systemctl is-active kimberlite"; do
          sleep 5
      done
      sleep 5
    expect: {match: ['^active$']}
  - id: counter
    on: node2
    run: |
      curl -s http://localhost:9090/metrics | grep kmb_checksum_failures_total
      journalctl -u kimberlite -n 1000 --no-pager
    expect: {match: ['^kmb_checksum_failures_total 0$'], no_match: ['Checksum mismatch']}
  - id: smart
    on: node2
    run: |
      smartctl -a /dev/sda
      sleep 30
    expect: {match: ['Media and Data Integrity Errors: +0$']}
resolve:
  - {id: leave-it, run: decide no step for a tail that was never promised}
  - id: go-on
    on: node2
    run: systemctl status kimberlite
    expect: {match: ['active \(running\)']}
  - id: leader-returns
    on: node1
    run: |
      sleep 30
      systemctl start kimberlite
  - id: everybody-normal
    run: |
      for id in 1 2 3; do
          timeout 120 kimberlite-cli replica status --replica-id $id --wait-healthy
      done
    expect: {match: ['("status": *"normal"[\s\S]*){3}']}
  - id: verify
    run: |
      sleep 20
      kimberlite-cli storage verify --replica-id 2 --full-scan
    expect: {match: ['result: clean']}
recovered: {within: 300s}
must_reach: ['fault:host.down', 'fault:host.power-loss', torn-append-found, view-started]
variants:
  safe:
    follows: correction
    title: The node is left alone with its torn tail
    guards_off: [wipe-needs-clean-quorum, wipe-needs-evidence, lost-journal-loses-vote]
