# yaml-language-server: $schema=../scenario.schema.json
id: ir-p1-not-improving
system: kimberlite
title: The first mitigation does not help; the recheck after ten minutes escalates
severity: P1
covers: [ir-p1-not-improving]
why: >-
  What the recheck is for. The disks of both backups are slow, and the operator, who has looked at one of them only, isolates
  replica 1 as the lag scenario says. The quorum is now the leader and the other slow disk: latency stays where it was, with no spare
  replica. Ten minutes later the metrics say so, and the Database SRE Lead is called, which is a gate. The lead looks at both disks,
  has the competing job stopped, and replica 1 rejoins.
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
  rules: [ALERT-LATENCY, ALERT-A-WRITE, ALERT-LAG-P1, ALERT-VIEW-CHANGE-STORM-MENDED, ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-CLOCK-OFFSET, ALERT-ASSERTION-MENDED, ALERT-CHECKSUM, ALERT-DISK-P1]
  must_fire:
    - {id: ALERT-LATENCY, within: 180s}
    # The checkout's alert for slow writes waits ten minutes: it comes when the recheck does.
    - {id: ALERT-A-WRITE, within: 900s}
  # The replica that was isolated lags.
  may_fire: [ALERT-REPLICA-UNHEALTHY, ALERT-LAG-P1]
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
      for id in 0 1; do
        echo "replica $id w_await: $(ssh replica-$id.kimberlite.prod "iostat -x 10 2" | grep nvme | tail -1 | awk '{print $12}') ms"
      done
    expect: {match: ['replica 0 w_await: \d\.\d+ ms\nreplica 1 w_await: \d\d+\.\d+ ms']}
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
  - id: mitigate
    run: kimberlite-cli replica isolate --replica-id 1 --reason "lag-exceeded"
    expect: {match: ['replica 1: isolated']}
  - id: recheck
    run: |
      sleep 600
      for id in 0 1 2; do
        curl -s http://replica-$id.kimberlite.prod:9090/metrics | grep '^kimberlite_consensus_commit_latency_seconds.*"0.99"' || true
      done
    timeout: 15m
    expect: {match: ['"0.99"} (0\.[1-9]|[1-9])']}
  - id: not-improving
    run: escalate --to "Database SRE Lead" latency unchanged ten minutes after isolating replica 1
  - id: second-look
    run: |
      for id in 0 2; do
        echo "replica $id w_await: $(ssh replica-$id.kimberlite.prod "iostat -x 10 2" | grep nvme | tail -1 | awk '{print $12}') ms"
      done
    expect: {match: ['replica 2 w_await: \d\d+\.\d+ ms']}
  - {id: stop-the-job, run: mend competing-job}
  - id: rejoin
    run: |
      kimberlite-cli replica rejoin --replica-id 1
      timeout 120 kimberlite-cli replica status --replica-id 1 --wait-healthy
    expect: {match: ['"status": *"normal"']}
  - id: better-now
    run: |
      sleep 120
      for id in 0 1 2; do
        curl -s http://replica-$id.kimberlite.prod:9090/metrics | grep '^kimberlite_consensus_commit_latency_seconds.*"0.99"' || true
      done
    expect: {match: ['"0.99"} 0\.0\d+'], no_match: ['"0.99"} (0\.[1-9]|[1-9])']}
  - id: ticket
    run: |
      post-update --channel "#kimberlite-incidents" "commit latency is back below 100 ms"
      open-ticket --title "P1: first mitigation missed the cause" cause, mitigation and follow-ups
gates:
  - {id: p1-ack, act: ack-alert, about: ALERT-LATENCY, within: 30m}
  - {id: p1-not-improving, act: escalate, about: Database SRE Lead, within: 11m, after_step: mitigate}
  - {id: esc-performance, act: escalate, about: Database SRE Lead, within: 30m}
recovered: {within: 1800s}
must_reach: ['fault:disk.slow', 'operator:not-improving', 'operator:better-now']
variants:
  safe: {follows: correction}
