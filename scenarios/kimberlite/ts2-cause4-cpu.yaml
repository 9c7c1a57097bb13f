# yaml-language-server: $schema=../scenario.schema.json
id: ts2-cause4-cpu
system: kimberlite
title: A batch job takes the leader's CPU; writes take longer than 100 ms until its owner stops it
severity: P1
covers: [ts2-cause4-cpu]
why: >-
  Every message and every completed disk request of the leader waits for its turn on a CPU that other work has taken, a
  dozen of them for one write. Disk, network and space are well. The guide offers two cures. More voting nodes are none
  (AMB-ADD-NODES): they take no work off the leader and make the quorum larger, and a single one makes the size even. The
  smallest correction is to take the first cure only, at its cause: the owner of the job stops it. top is asked for
  two screens, since the first one averages from the start of the process.
cluster: { replicas: 3, clients: 3, naming: node, restart: "no" }
load: { think_min: 800ms, think_max: 1600ms, reads: 0% }
prepare:
  - { id: warm-up, run: sleep 20 }
inject:
  - label: batch-job
    fault: process.slow-cpu
    on: { mark: prepared, after: "{1..20 s}" }
    target: [0]
    params: { cpuUsPerEvent: "{12000..13000}" }
signals:
  rules:
    - ALERT-WRITE-LATENCY
    - ALERT-LATENCY
    - ALERT-NO-LEADER
    - ALERT-REPLICA-UNHEALTHY
    - ALERT-QUORUM-LOST
    - ALERT-DISK-P3
    - ALERT-CLOCK-OFFSET
    - ALERT-CHECKSUM
    - ALERT-ASSERTION-MENDED
    - ALERT-VIEW-CHANGE-STORM-MENDED
  must_fire:
    - { id: ALERT-LATENCY, within: 300s }
  may_fire: [ALERT-WRITE-LATENCY]
operator: { after_alert: [ALERT-LATENCY], reaction: 30s }
diagnose:
  - id: who-leads
    run: kimberlite-cli cluster status
    expect: { match: ["leader: replica 1", 'quorum: available \(3 of 3'] }
  - id: not-the-disk
    on: node1
    run: iostat -x 1 10 | grep nvme | tail -1 | awk '{print "w_await " $12 " ms"}'
    expect: { match: ['w_await 0\.\d\d ms'] }
  - id: histogram
    on: node1
    run: |
      curl -s http://localhost:9090/metrics | grep kmb_write_duration_seconds
      curl -s http://localhost:9090/metrics | grep 'latency_seconds{quantile="0.99"}'
    expect: { match: ['quantile="0.99"} 0\.[1-9]'] }
  - id: not-full
    on: node1
    run: df -h /var/lib/kimberlite
    expect: { match: [' \d% /var/lib/kimberlite'] }
  - id: not-the-network
    on: node1
    run: |
      ping -c 10 node2
      ping -c 10 node3
    expect: { match: ['(= [\d.]+/\d\.\d+/[\s\S]*){2}'] }
  - id: whose-cpu
    run: |
      for node in node1 node2 node3; do
          echo "== $node"
          ssh $node "top -bn2 -w 120" | grep -A2 PID | tail -2
      done
    expect: { match: ['== node1\n(.* [RS] +[1-9]\d*\.\d .* (other-work|kimberlite-serv)\n){2}== node2\n'], no_match: ['== node[23]\n.*other-work'] }
resolve:
  - id: call-the-owner
    run: escalate --to "owner of the batch job" node1 serves the database, please stop the job there
  - { id: the-job-stops, run: mend batch-job }
  - id: fast-again
    on: node1
    run: |
      sleep 90
      top -bn1 -w 120 | grep other-work || true
      curl -s http://localhost:9090/metrics | grep 'latency_seconds{quantile="0.99"}'
    expect: { match: ['quantile="0.99"} 0\.0[0-4]'], no_match: ["other-work"] }
recovered: { within: 600s }
must_reach: ["fault:process.slow-cpu", "operator:whose-cpu"]
variants:
  safe: {follows: correction}
