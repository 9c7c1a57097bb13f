# yaml-language-server: $schema=../scenario.schema.json
id: ts2-cause1-slow-disk
system: kimberlite
title: The disks of the leader and one backup take 40 ms for a sync; they are exchanged one node at a time
severity: P1
covers: [ts2-cause1-slow-disk]
why: >-
  Every write waits for two syncs of the leader's disk, and each takes forty milliseconds instead of half a one. One fast
  backup does not help, because the leader is part of its own quorum. The guide's test writes a thousand synced blocks into the
  live data directory and leaves the file there (AMB-DD-LIVE), so the smallest correction is to measure first with
  iostat, which costs nothing, to run dd on the backup and not on the leader, and to remove the file. The disks are copied to
  faster ones with the server stopped, one node after the other and the leader last: a stopped backup costs no quorum, a
  restarted node reads back what it promised (AMB-AMNESIA).
cluster: { replicas: 3, clients: 3, naming: node, restart: "no" }
load: { think_min: 500ms, think_max: 1500ms, reads: 0% }
prepare:
  - { id: warm-up, run: sleep 20 }
inject:
  - label: slow-leader
    fault: disk.slow
    on: { mark: prepared, after: "{1..20 s}" }
    target: [0]
    params: { factorPermille: "{75000..90000}" }
  - label: slow-backup
    fault: disk.slow
    on: { mark: "fault:disk.slow" }
    target: [1]
    params: { factorPermille: "{75000..90000}" }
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
  must_fire:
    - { id: ALERT-LATENCY, within: 180s }
    - { id: ALERT-WRITE-LATENCY, within: 780s }
  # While a backup is stopped.
  may_fire: [ALERT-REPLICA-UNHEALTHY]
operator: { after_alert: [ALERT-WRITE-LATENCY], start: 300s, reaction: 30s }
diagnose:
  - id: io
    run: |
      for node in node1 node2 node3; do
          echo "== $node"
          ssh $node "iostat -x 1 10" | grep nvme | awk '{if ($12 > worst) worst = $12} END {printf "w_await %.1f ms\n", worst}'
      done
    expect: { match: ['== node1\nw_await [1-9]\d\.\d ms\n== node2\nw_await [1-9]\d\.\d ms\n== node3\nw_await \d\.\d ms\n'] }
  - id: histogram
    on: node1
    run: |
      curl -s http://localhost:9090/metrics | grep kmb_write_duration_seconds
      curl -s http://localhost:9090/metrics | grep 'latency_seconds{quantile="0.99"}'
    expect: { match: ['quantile="0.99"} 0\.[1-9]'] }
  - id: not-full
    run: |
      for node in node1 node2 node3; do
          ssh $node "df -h /var/lib/kimberlite"
      done
    expect: { match: ['( \d% /var/lib/kimberlite\s[\s\S]*){3}'] }
  - id: not-the-network
    on: node1
    run: |
      ping -c 10 node2
      ping -c 10 node3
    expect: { match: ['(= [\d.]+/\d\.\d+/[\s\S]*){2}'] }
  - id: not-the-cpu
    on: node1
    run: top -bn1 -w 120
    expect: { no_match: ["other-work"] }
  - id: sync-test
    on: node2
    run: |
      dd if=/dev/zero of=/var/lib/kimberlite/test bs=4k count=1000 oflag=dsync
      rm /var/lib/kimberlite/test
      ls /var/lib/kimberlite
    expect: { match: ['1000\+0 records out', 'copied, [3-5]\d(\.\d+)? s'], no_match: ["^test$"] }
resolve:
  - id: stop-the-backup
    on: node2
    run: systemctl stop kimberlite
  - { id: faster-disk-for-the-backup, run: mend slow-backup }
  - id: start-the-backup
    on: node2
    run: |
      systemctl start kimberlite
      timeout 60 kimberlite-cli replica status --replica-id 2 --wait-healthy
    expect: { match: ['"status": *"normal"'] }
  - id: all-three-before-the-next
    run: kimberlite-cli cluster status
    expect: { match: ['quorum: available \(3 of 3'] }
  - id: stop-the-leader
    on: node1
    run: systemctl stop kimberlite
  - { id: faster-disk-for-the-leader, run: mend slow-leader }
  - id: start-the-leader
    on: node1
    run: |
      systemctl start kimberlite
      timeout 60 kimberlite-cli replica status --replica-id 1 --wait-healthy
    expect: { match: ['"status": *"normal"'] }
  - id: fast-again
    run: |
      sleep 120
      kimberlite-cli cluster status
      for node in node1 node2 node3; do
          curl -s http://$node:9090/metrics | grep 'latency_seconds{quantile="0.99"}' || true
      done
    expect: { match: ['quantile="0.99"} 0\.0[0-4]'], no_match: ['quantile="0.99"} (0\.[1-9]|[1-9])'] }
recovered: { within: 3600s }
must_reach: ["fault:disk.slow", "operator:sync-test", recovery-complete, view-started]
properties: [INV-QUORUM-KEPT]
variants:
  safe: {follows: correction}
