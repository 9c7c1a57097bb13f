# yaml-language-server: $schema=../scenario.schema.json
id: ts2-cause2-disk-full
system: kimberlite
title: Two disks of three are full and every write hangs; the latency alert of the page stays silent
severity: P1
covers: [ts2-cause2-disk-full]
why: >-
  The guide files a full disk under high latency. It is none: the leader cannot store its next checkpoint, therefore
  cannot reuse its journal, and accepts no write at all. Alone in that it would give up its view; here a second disk is
  full too. Writes that never end leave no duration in the histogram, so its quantile never rises and the alert on it
  never fires (AMB-FULL-IS-LATENCY). Safe means to be paged by the disk itself. Nothing is torn and no process dies, and
  what was acknowledged stays (INV-GRACEFUL-FULL). Compaction frees the room; on a full disk it works only with the
  segment that the product keeps in reserve (AMB-COMPACT-SPACE).
cluster: { replicas: 3, clients: 3, naming: node, restart: "no", checkpoint_ops: 32 }
load: { think_min: 300ms, think_max: 1s, streams: 512 }
prepare:
  - id: what-grows
    run: |
      setup-growth --kind log --replica-id 1
      setup-growth --kind log --replica-id 2
      sleep 20
inject:
  - label: full
    fault: disk.full
    on: { mark: prepared, after: "{1..60 s}" }
    target: [0, 1]
    params: { percent: 100 }
signals:
  rules:
    - ALERT-DISK-P3
    - ALERT-DISK-P1
    - ALERT-DISK-P0
    - ALERT-WRITE-LATENCY
    - ALERT-LATENCY
    - ALERT-NO-LEADER
    - ALERT-REPLICA-UNHEALTHY
    - ALERT-QUORUM-LOST
    - ALERT-ASSERTION-MENDED
    - ALERT-CHECKSUM
  must_fire:
    - { id: ALERT-DISK-P0, within: 330s }
    - { id: ALERT-DISK-P1, within: 330s }
  may_fire: [ALERT-DISK-P3]
operator: { after_alert: [ALERT-DISK-P0], reaction: 30s }
diagnose:
  - id: not-slow
    on: node1
    run: iostat -x 1 10
    expect: { no_match: ['^nvme0n1( +\S+){10} +[1-9]\d+\.'] }
  - id: writes-stand-still
    on: node1
    run: |
      before=$(curl -s http://localhost:9090/metrics | grep ^kmb_write_duration_seconds_count | awk '{print $2}')
      sleep 20
      after=$(curl -s http://localhost:9090/metrics | grep ^kmb_write_duration_seconds_count | awk '{print $2}')
      echo "writes in 20 s: $((after - before))"
    expect: { match: ["writes in 20 s: 0$"] }
  - id: there-is-a-leader
    run: kimberlite-cli cluster status
    expect: { match: ["leader: replica 1", 'quorum: available \(3 of 3'] }
  - id: space
    run: |
      for node in node1 node2 node3; do
          ssh $node "df -h /var/lib/kimberlite"
      done
    expect: { match: ['100% /var/lib/kimberlite[\s\S]* 100% /var/lib/kimberlite[\s\S]* \d% /var/lib/kimberlite'] }
  - id: what-is-refused
    on: node1
    run: journalctl -u kimberlite -n 20 --no-pager
    expect: { match: ["no space left on device: checkpoint refused"] }
resolve:
  - { id: route, run: decide scenario 6 and not latency }
  - id: compact
    run: |
      kimberlite-cli storage compact --replica-id 1 --aggressive
      kimberlite-cli storage compact --replica-id 2 --aggressive
    expect: { match: ["freed: 5[0-9]G"] }
  - id: usage-after
    on: node1
    run: df -h /var/lib/kimberlite
    expect: { match: [" [1-7]?[0-9]% /var/lib/kimberlite"] }
  - id: writes-succeed
    on: node1
    run: |
      sleep 5
      before=$(curl -s http://localhost:9090/metrics | grep ^kmb_write_duration_seconds_count | awk '{print $2}')
      sleep 20
      after=$(curl -s http://localhost:9090/metrics | grep ^kmb_write_duration_seconds_count | awk '{print $2}')
      echo "writes in 20 s: $((after - before))"
    expect: { match: ["writes in 20 s: [1-9]"] }
  - id: verify
    run: kimberlite-cli storage verify --replica-id 1 --full-scan
    expect: { match: ["hash chain: valid", "result: clean"] }
recovered: { within: 900s }
must_reach: ["fault:disk.full", checkpoint-no-space, client-retried]
variants:
  safe: {follows: correction}
