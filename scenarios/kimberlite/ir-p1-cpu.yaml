# yaml-language-server: $schema=../scenario.schema.json
id: ir-p1-cpu
system: kimberlite
title: Commits are slow because another process takes the cores of the leader
severity: P1
covers: [ir-p1-cpu]
why: >-
  A P1 whose cause is the processor of the leader: another process keeps dozens of threads runnable on its four cores, which
  leaves the server's one busy thread a fair share of 6 percent of a core. It needs more, so that the head start that Linux
  gives a thread that slept is soon used up and its messages wait their turn. The load average of that host is far above its
  number of cores, the other hosts are idle, and disks, packets and memory are green. The procedure has no lever of its own
  here; it hands over to the CPU branch of the latency tree. Its first leaf, expensive statements, finds none. A larger
  instance would be the second; but the process has an owner and can stop, which is smaller, and costs no view change. The
  metrics are read again after ten minutes.
cluster: {replicas: 3, clients: 3, restart: 'no'}
hosts: {cores: 4, event_cpu: 800us, credit: 9ms}
load: {think_min: 200ms, think_max: 800ms}
prepare:
  - {id: warm-up, run: sleep 30}
inject:
  - label: agent
    fault: load.cpu
    on: {mark: prepared, after: '{1..20 s}'}
    target: [0]
    params: {threads: '{60..68}'}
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
    expect: {match: [' 0% packet loss.*\nrtt .* = [\d.]+/[\d.]+/.*\n.* 0% packet loss.*\nrtt .* = [\d.]+/[\d.]+/']}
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
    expect: {match: ['load average: [1-9]\d\.\d\d, .*\n.*load average: 0\.\d\d, .*\n.*load average: 0\.\d\d, ']}
  - id: processors
    run: |
      for id in 0 1 2; do
        echo "replica $id busy: $(ssh replica-$id.kimberlite.prod "mpstat 5 1" | tail -1 | awk '{printf "%.1f", 100 - $12}') %"
      done
      ssh replica-0.kimberlite.prod "top -bn2 -w 120" | grep -A2 PID | tail -2
    expect: {match: ['replica 0 busy: ([89]\d|100)\.\d %\nreplica 1 busy: \d\.\d %\nreplica 2 busy: \d\.\d %', ' (3[5-9]\d|400)\.\d +0\.0 +\S+ agent']}
resolve:
  - id: hand-over
    not_load_bearing: it only looks; the process has to be stopped all the same
    run: |
      decide the CPU branch of the latency tree
      kimberlite-cli query slow-queries --threshold-ms 100
    expect: {no_match: ['^q-']}
  - id: stop-the-process
    run: |
      escalate --to "Platform Engineering" agent takes the processor of replica 0, which leads
      mend agent
  - id: recheck
    run: |
      sleep 600
      for id in 0 1 2; do
        curl -s http://replica-$id.kimberlite.prod:9090/metrics | grep '^kimberlite_consensus_commit_latency_seconds.*"0.99"' || true
      done
    timeout: 15m
    expect: {match: ['"0.99"} 0\.0\d+'], no_match: ['"0.99"} (0\.[1-9]|[1-9])']}
  - id: ticket
    not_load_bearing: tells and records; the cure stands before it
    run: |
      post-update --channel "#kimberlite-incidents" "commit latency is back below 100 ms"
      open-ticket --title "P1: another process took the processor of replica 0" cause, mitigation and follow-ups
gates:
  - {id: p1-ack, act: ack-alert, about: ALERT-LATENCY, within: 30m}
recovered: {within: 1800s}
must_reach: ['fault:load.cpu', 'operator:recheck']
variants:
  safe: {follows: correction}
