# yaml-language-server: $schema=../scenario.schema.json
id: ir-p1-memory
system: kimberlite
title: Commits are slow because memory is short, and the runbook has no remedy for it
severity: P1
covers: [ir-p1-memory]
why: >-
  A log shipper on every host has leaked until a twentieth of the memory is left. The server's event loop reclaims pages
  itself, a third of a second in every second or so, and the slowest commits take longer than 100 ms. The P1 procedure
  names memory as a cause and gives nothing to do about it (AMB-MEMORY-NO-FIX), so it has to end with the Database SRE
  Lead.
cluster: {replicas: 3, clients: 3, restart: 'no'}
hosts: {cores: 4}
load: {think_min: 400ms, think_max: 1000ms}
prepare:
  - {id: warm-up, run: sleep 30}
inject:
  - label: log-shipper
    fault: load.memory
    on: {mark: prepared, after: '{1..20 s}'}
    target: all-replicas
    params: {percent: 80, growthBytes: '{28..40 MiB}', limitPercent: 87, stallUs: '{300..360 ms}', everyUs: '{600..900 ms}'}
signals:
  rules: [ALERT-LATENCY, ALERT-VIEW-CHANGE-STORM-MENDED, ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-CLOCK-OFFSET, ALERT-CHECKSUM, ALERT-DISK-P1]
  must_fire:
    - {id: ALERT-LATENCY, within: 240s}
operator: {after_alert: [ALERT-LATENCY], reaction: 60s}
diagnose:
  - id: acknowledge
    run: |
      ack-alert ALERT-LATENCY
      post-update --channel "#kimberlite-incidents" "P1 incident - investigating"
  - id: disks
    run: |
      for id in 0 1 2; do
        echo "replica $id w_await: $(ssh replica-$id.kimberlite.prod "iostat -x 10 2" | grep nvme | tail -1 | awk '{print $12}') ms"
      done
    expect: {match: ['replica 0 w_await: \d\.\d+ ms\nreplica 1 w_await: \d\.\d+ ms\nreplica 2 w_await: \d\.\d+ ms']}
  - id: packets
    on: replica-0.kimberlite.prod
    run: |
      for id in 1 2; do
        ping -c 100 -i 0.2 -W 1 replica-$id.kimberlite.prod | grep loss
      done
    expect: {match: ['( *.* 0% packet loss.*\n){2}']}
  - id: memory
    run: |
      for id in 0 1 2; do
        ssh replica-$id.kimberlite.prod "free -m" | grep Mem:
      done
    expect: {match: ['(Mem: +8192 +7\d{3} .* [1-4]\d\d\n){3}']}
  - id: load-average
    run: |
      for id in 0 1 2; do
        ssh replica-$id.kimberlite.prod "top -bn1" | head -1
      done
    expect: {match: ['(.*load average: 0\.\d\d, .*\n){3}']}
resolve:
  - id: escalate
    run: escalate --to "Database SRE Lead" memory is short on all three hosts and the runbook names no remedy
  - id: lead-looks
    run: ssh replica-0.kimberlite.prod "ps aux"
    expect: {match: ['8[67]\.\d +\d+ +\d+ .* log-shipper']}
  - {id: lead-stops-it, run: mend log-shipper}
  - id: recheck
    run: |
      sleep 600
      for id in 0 1 2; do
        curl -s http://replica-$id.kimberlite.prod:9090/metrics | grep '^kimberlite_consensus_commit_latency_seconds.*"0.99"' || true
      done
    timeout: 15m
    expect: {match: ['"0.99"} 0\.0[0-4]'], no_match: ['"0.99"} (0\.[1-9]|[1-9])']}
  - id: ticket
    run: open-ticket --title "P1 - log-shipper leaks until the servers stall" cause, mitigation and follow-ups
gates:
  - {id: p1-ack, act: ack-alert, about: ALERT-LATENCY, within: 30m}
  - {id: p1-escalate, act: escalate, about: Database SRE Lead, within: 30m}
recovered: {within: 1800s}
must_reach: ['fault:load.memory', 'operator:memory']
variants:
  safe:
    follows: correction
    title: Memory is short, and the procedure ends with the Database SRE Lead
