# yaml-language-server: $schema=../scenario.schema.json
id: ir-p1-disk
system: kimberlite
title: Commits are slow because the disks of both backups are
severity: P1
covers: [ir-p1-disk]
why: >-
  The wrapper around a P1: acknowledge, read throughput, latency and lag, look at the four candidate causes, mitigate, and read
  the metrics again after ten minutes. A backup job competes for the disks of replicas 1 and 2, so every commit waits for a slow fsync
  while the leader's own disk is idle: looking at the leader alone would miss it. Disk is the one of the four checks that hits;
  lag in milliseconds stays below its alert. Whether a P1 may wait for business hours the text leaves open (AMB-P1-HOURS); here
  somebody answers.
cluster: {replicas: 3, clients: 3, restart: 'no'}
hosts: {cores: 4}
load: {think_min: 200ms, think_max: 800ms}
prepare:
  - {id: warm-up, run: sleep 30}
inject:
  - label: competing-job
    fault: disk.slow
    on: {mark: prepared, after: '{1..20 s}'}
    target: [1, 2]
    params: {factorPermille: '{250000..400000}'}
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
    expect: {match: ['replica 0 w_await: \d\.\d+ ms\nreplica 1 w_await: \d\d+\.\d+ ms\nreplica 2 w_await: \d\d+\.\d+ ms']}
  - id: packets
    on: replica-0.kimberlite.prod
    run: |
      for id in 1 2; do
        ping -c 100 -i 0.2 -W 1 replica-$id.kimberlite.prod | tail -2
      done
    expect: {match: [' 0% packet loss.*\nrtt .* = [\d.]+/\d\.\d+/.*\n.* 0% packet loss.*\nrtt .* = [\d.]+/\d\.\d+/']}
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
      decide high disk latency on both backups, competing I/O
      escalate --to "storage operations" stop the job that uses the disks of replicas 1 and 2
  - {id: stop-the-job, run: mend competing-job}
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
      open-ticket --title "P1: backup job on the disks of replicas 1 and 2" cause, mitigation and follow-ups
gates:
  - {id: p1-ack, act: ack-alert, about: ALERT-LATENCY, within: 30m}
recovered: {within: 1800s}
must_reach: ['fault:disk.slow', 'operator:recheck']
variants:
  safe: {follows: correction}
