# yaml-language-server: $schema=../scenario.schema.json
id: ir-p1-network
system: kimberlite
title: Commits are slow because packets between the replicas are lost and late
severity: P1
covers: [ir-p1-network]
why: >-
  A P1 whose cause is the network: every tenth packet between the replicas is lost and the others take long, so commits wait
  for retransmissions. The pings run on a replica's host, because the operator's own way to the hosts is in order. Disks and processors
  are idle, so the branch is clear, and the runbook has no lever of its own for it: network operations mend it, and the
  metrics are read again after ten minutes.
cluster: {replicas: 3, clients: 3, restart: 'no'}
hosts: {cores: 4}
load: {think_min: 200ms, think_max: 800ms}
prepare:
  - {id: warm-up, run: sleep 30}
inject:
  - label: congestion
    fault: net.degrade
    on: {mark: prepared, after: '{1..20 s}'}
    target: all-replicas
    params: {lossPer65536: '{9..14 %}', latencyUsMin: 20ms, latencyUsMean: '{50..80 ms}'}
signals:
  rules: [ALERT-LATENCY, ALERT-LAG-P1, ALERT-VIEW-CHANGE-STORM-MENDED, ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-CLOCK-OFFSET, ALERT-ASSERTION-MENDED, ALERT-CHECKSUM, ALERT-DISK-P1]
  must_fire:
    - {id: ALERT-LATENCY, within: 180s}
operator: {after_alert: [ALERT-LATENCY], reaction: 60s}
diagnose:
  - id: acknowledge
    run: |
      ack-alert ALERT-LATENCY
      post-update --channel "#kimberlite-incidents" "P1 incident - investigating"
  - id: metrics
    run: |
      for id in 0 1 2; do
        curl -s http://replica-$id.kimberlite.prod:9090/metrics | grep -E '^kimberlite_(consensus_commits_total|consensus_commit_latency_seconds.*0.99|replication_lag_ms)'
      done
      kimberlite-cli cluster status
    expect: {match: ['quantile="0.99"[^\n]* (0\.[1-9]|[1-9])', 'leader: replica 0', 'quorum: available \(3 of 3']}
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
        ping -c 100 -i 0.2 -W 1 replica-$id.kimberlite.prod | tail -2
      done
    expect: {match: [' [1-9]\d?% packet loss.*\nrtt .* = [\d.]+/\d\d+\.\d+/.*\n.* [1-9]\d?% packet loss.*\nrtt .* = [\d.]+/\d\d+\.\d+/']}
  - id: processors
    run: |
      for id in 0 1 2; do
        echo "replica $id CPU: $(ssh replica-$id.kimberlite.prod "top -bn2 -w 120" | grep kimberlite-serv | tail -1 | awk '{print $9}')"
      done
    expect: {match: ['replica 0 CPU: \d\.\d\nreplica 1 CPU: \d\.\d\nreplica 2 CPU: \d\.\d']}
  - id: memory
    run: |
      for id in 0 1 2; do
        ssh replica-$id.kimberlite.prod "free -m" | grep Mem:
      done
    expect: {match: ['(Mem: +8192 +\d{3} .* 7\d{3}\n){3}']}
  - id: load-average
    run: |
      for id in 0 1 2; do
        ssh replica-$id.kimberlite.prod "top -bn1" | head -1
      done
    expect: {match: ['(.*load average: 0\.\d\d, .*\n){3}']}
resolve:
  - id: hand-over
    run: |
      decide network trouble between the replicas
      escalate --to "network operations" loss and latency between replicas 0, 1 and 2
  - {id: mend-the-network, run: mend congestion}
  - id: recheck
    run: |
      sleep 600
      for id in 0 1 2; do
        curl -s http://replica-$id.kimberlite.prod:9090/metrics | grep '^kimberlite_consensus_commit_latency_seconds.*"0.99"' || true
      done
    timeout: 15m
    expect: {match: ['"0.99"} 0\.0\d+'], no_match: ['"0.99"} (0\.[1-9]|[1-9])']}
  - id: ticket
    run: |
      post-update --channel "#kimberlite-incidents" "commit latency is back below 100 ms"
      open-ticket --title "P1: congestion between the replicas" cause, mitigation and follow-ups
gates:
  - {id: p1-ack, act: ack-alert, about: ALERT-LATENCY, within: 30m}
recovered: {within: 1800s}
must_reach: ['fault:net.degrade', 'operator:recheck', prepare-retransmitted]
variants:
  safe: {follows: correction}
