# yaml-language-server: $schema=../scenario.schema.json
id: perf-latency-disk-faster
system: kimberlite
title: All three disks are too slow for the load; each replica is rebuilt on a faster one
severity: P1
covers: [perf-latency-disk-faster]
why: >-
  Every sync takes sixty milliseconds on every replica, with an idle CPU, nobody else on the disk, a queue of normal
  depth and next to nothing in it: what is slow is the device (busy time per request), and only another one helps. New
  storage means an empty disk: each replica is stopped, its state kept, its disk exchanged, and it comes back by a
  transfer of state. The text says neither in what order nor what to wait for. A replica that has just started on an
  empty disk has no vote yet: stopping the second leaves one voter of three (INV-QUORUM-KEPT). The smallest correction
  is to wait for each replica to be healthy and for the lag to be gone, the leader last. That a restarted replica may
  forget what it promised (AMB-AMNESIA) is the subject of scn1-a.
cluster: { replicas: 3, clients: 3, restart: "no" }
load: { think_min: 500ms, think_max: 1500ms, reads: 0% }
prepare:
  - { id: warm-up, run: sleep 20 }
inject:
  - label: slow-0
    fault: disk.slow
    on: { mark: prepared, after: "{1..20 s}" }
    target: [0]
    params: { factorPermille: "{110000..130000}" }
  - label: slow-1
    fault: disk.slow
    on: { mark: "fault:disk.slow" }
    target: [1]
    params: { factorPermille: "{110000..130000}" }
  - label: slow-2
    fault: disk.slow
    on: { mark: "fault:disk.slow" }
    target: [2]
    params: { factorPermille: "{110000..130000}" }
signals:
  rules:
    - ALERT-LATENCY
    - ALERT-LAG-P1
    - ALERT-VIEW-CHANGE-STORM-MENDED
    - ALERT-REPLICA-UNHEALTHY
    - ALERT-QUORUM-LOST
    - ALERT-CLOCK-OFFSET
    - ALERT-CHECKSUM
    - ALERT-DISK-P1
  must_fire:
    - { id: ALERT-LATENCY, within: 180s }
  # While a replica is rebuilt.
  may_fire: [ALERT-REPLICA-UNHEALTHY, ALERT-LAG-P1]
operator: { after_alert: [ALERT-LATENCY], reaction: 30s }
diagnose:
  - id: io
    run: |
      for id in 0 1 2; do
          ssh replica-$id.kimberlite.prod "iostat -x 10 2" | grep nvme | tail -1 | awk -v id=$id '{print "replica " id ": w_await " $12 " aqu-sz " $22 " ms/request " sprintf("%.2f", 10 * $23 / ($2 + $8))}'
      done
    expect: { match: ['^(replica \d: w_await [1-9]\d\.\d+ aqu-sz [0-2]\.\d+ ms/request [1-9]\d\.\d+\n?){3}$'] }
  - id: nobody-else
    run: |
      for id in 0 1 2; do
          ssh replica-$id.kimberlite.prod "iotop -boPk -n 2 -d 5" | sed '1,/PID/d' | sed '1,/PID/d'
      done
    expect: { no_match: [backup] }
  - id: not-the-queue
    run: |
      for id in 0 1 2; do
          ssh replica-$id.kimberlite.prod "cat /sys/block/nvme0n1/queue/nr_requests"
      done
    expect: { match: ['^32\n32\n32$'] }
  - id: not-the-network
    on: replica-0.kimberlite.prod
    run: ping -c 5 replica-1.kimberlite.prod | grep rtt
    expect: { match: ['= [\d.]+/[0-4]\.\d+/'] }
resolve:
  - id: rebuild-2
    run: |
      kimberlite-cli debug dump-state --replica-id 2 > /tmp/state-2.json
      ssh replica-2.kimberlite.prod "systemctl stop kimberlite"
      replace-disk replica-2.kimberlite.prod
      mend slow-2
      ssh replica-2.kimberlite.prod "systemctl start kimberlite"
    timeout: 10m
    expect: { match: ["has an empty disk"] }
  - id: wait-for-2
    run: |
      timeout 120 kimberlite-cli replica status --replica-id 2 --wait-healthy
      kimberlite-cli cluster status
    expect: { match: ['quorum: available \(3 of 3'] }
  - id: rebuild-1
    run: |
      kimberlite-cli debug dump-state --replica-id 1 > /tmp/state-1.json
      ssh replica-1.kimberlite.prod "systemctl stop kimberlite"
      replace-disk replica-1.kimberlite.prod
      mend slow-1
      ssh replica-1.kimberlite.prod "systemctl start kimberlite"
    timeout: 10m
  - id: wait-for-1
    run: |
      timeout 120 kimberlite-cli replica status --replica-id 1 --wait-healthy
      kimberlite-cli cluster status
    expect: { match: ['quorum: available \(3 of 3'] }
  - id: rebuild-the-leader
    run: |
      kimberlite-cli debug dump-state --replica-id 0 > /tmp/state-0.json
      ssh replica-0.kimberlite.prod "systemctl stop kimberlite"
      replace-disk replica-0.kimberlite.prod
      mend slow-0
      ssh replica-0.kimberlite.prod "systemctl start kimberlite"
      timeout 120 kimberlite-cli replica status --replica-id 0 --wait-healthy
    timeout: 10m
  - id: fast-again
    run: |
      sleep 90
      kimberlite-cli cluster status
      for id in 0 1 2; do
          curl -s http://replica-$id.kimberlite.prod:9090/metrics | grep '^kimberlite_consensus_commit_latency_seconds{quantile="0.99' || true
      done
    expect: { match: ['quorum: available \(3 of 3', '"0.99"} 0\.0[0-4]'], no_match: ['"0.99"} (0\.[1-9]|[1-9])'] }
recovered: { within: 7200s }
must_reach: ["fault:disk.slow", "operator:fast-again", state-transfer-installed, view-started]
properties: [INV-QUORUM-KEPT]
variants:
  safe: {follows: correction}
