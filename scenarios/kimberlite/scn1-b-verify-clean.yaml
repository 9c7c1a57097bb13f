# yaml-language-server: $schema=../scenario.schema.json
id: scn1-b-verify-clean
system: kimberlite
title: A replica dies again after its restart, and a full scan finds nothing
severity: P2
covers: [scn1-b-verify-clean]
why: >-
  Replica 2 panics, the restart of option A ends in the same panic, and option B's full scan is clean. Here the text
  stops (AMB-VERIFY-CLEAN), and an operator who stops with it leaves the cluster one crash away from an outage. The
  tempting next step, a restore or a delete because something must be wrong with the data, would throw away a copy that
  the scan has just shown to be good. The smallest correction: a clean scan means restart and observe, and a panic that
  came twice is escalated with its log.
cluster: {replicas: 3, clients: 3, restart: 'no'}
load: {think_min: 400ms, think_max: 1200ms}
prepare:
  - {id: warm-up, run: sleep 20}
inject:
  - label: panic
    fault: process.crash
    on: {mark: prepared, after: '{1..20 s}'}
    target: [2]
    params: {cause: crash}
  - label: panic-again
    fault: process.crash
    on: {mark: 'operator:try-restart', after: '{150..1500 ms}'}
    target: [2]
    params: {cause: crash}
signals:
  rules: [ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-CHECKSUM, ALERT-NO-LEADER-MENDED, ALERT-ASSERTION-MENDED, ALERT-CLOCK-OFFSET, ALERT-DISK-P1]
  must_fire:
    - {id: ALERT-REPLICA-UNHEALTHY, within: 75s}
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
    expect: {match: ['ERROR panic: index out of bounds \(.*\)$'], no_match: ['assertion failed', 'Out of memory', 'I/O error', 'Checksum mismatch', '100%']}
  - id: try-restart
    on: replica-2.kimberlite.prod
    run: systemctl restart kimberlite
  - id: restart-failed
    run: |
      sleep 5
      kimberlite-cli replica status --replica-id 2
      ssh replica-2.kimberlite.prod "journalctl -u kimberlite -n 1000 --no-pager" | grep -o "panic: index out of bounds"
    expect: {match: ['"status": *"unreachable"', '^panic: index out of bounds\npanic: index out of bounds$']}
  - id: verify
    run: kimberlite-cli storage verify --replica-id 2 --full-scan
    expect: {match: ['hash chain: valid', 'result: clean'], no_match: ['corrupted', 'unreadable']}
resolve:
  - id: still-a-quorum
    run: kimberlite-cli cluster status
    expect: {match: ['quorum: available \(2 of 3', '^2 +unreachable']}
    not_load_bearing: looks only
  - id: escalate
    run: |
      ssh replica-2.kimberlite.prod "journalctl -u kimberlite -n 1000 --no-pager" > /tmp/replica-2.log
      open-ticket --title "replica 2 panics after each restart, full scan clean" /tmp/replica-2.log
      escalate --to "Platform Engineering" two panics, data verified clean
    not_load_bearing: those who get the log mend the panic; the cluster is well without that
  - id: start-and-observe
    on: replica-2.kimberlite.prod
    run: |
      systemctl start kimberlite
      sleep 60
      systemctl is-active kimberlite
    expect: {match: ['^active']}
  - id: watch
    run: timeout 120 kimberlite-cli replica status --replica-id 2 --wait-healthy
    expect: {match: ['"status": *"normal"']}
    not_load_bearing: looks only
recovered: {within: 600s}
must_reach: ['fault:process.crash', 'operator:verify', recovery-complete]
variants:
  safe: {follows: correction}
