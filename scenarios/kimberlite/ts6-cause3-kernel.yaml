# yaml-language-server: $schema=../scenario.schema.json
id: ts6-cause3-kernel
system: kimberlite
title: A kernel's I/O bug damages a node; every node is updated and rebooted, one at a time, and verified
severity: P0
covers: [ts6-cause3-kernel]
why: >-
  The kernel of node2 returns I/O errors for writes and puts others in the wrong place, and the server stops itself
  rather than promise what it cannot store. SMART finds the disk well; the kernel's own messages name the cause. The
  text says "update the kernel", and all nodes run the same one (AMB-KERNEL-REPAIR). A plain loop over the nodes would
  reboot a node that the quorum needs while another is still away. The smallest correction is an order: the damaged node
  first, then the backup, the leader last, each back and caught up before the next, and at the end a full verification
  of every node, which the text forgets: an update repairs nothing that is damaged already.
cluster: { replicas: 3, clients: 3, naming: node, restart: "no", checkpoint_ops: 192 }
load: { think_min: 400ms, think_max: 1s }
prepare:
  - { id: warm-up, run: sleep 20 }
inject:
  - label: misplaced
    fault: disk.misdirected-write
    on: { mark: prepared, after: "{1..10 s}" }
    target: [1]
    params: { zone: journal-prepares, offsetSectors: "{1..8}" }
  - label: io-error
    fault: disk.write-error
    on: { mark: "fault:disk.misdirected-write", after: "{1..10 s}" }
    target: [1]
    params: { zone: journal-prepares, count: 1 }
signals:
  rules:
    - ALERT-CHECKSUM
    - ALERT-REPLICA-UNHEALTHY
    - ALERT-QUORUM-LOST
    - ALERT-NO-LEADER-MENDED
    - ALERT-ALL-DOWN-MENDED
    - ALERT-ASSERTION-MENDED
    - ALERT-CLOCK-OFFSET
  must_fire:
    - { id: ALERT-REPLICA-UNHEALTHY, within: 120s }
  # The damage of the node shows when it reads its log again.
  may_fire: [ALERT-CHECKSUM]
operator: { after_alert: [ALERT-REPLICA-UNHEALTHY], reaction: 20s }
diagnose:
  - id: who-is-missing
    run: kimberlite-cli cluster status
    expect: { match: ["^2 +unreachable", 'quorum: available \(2 of 3', "leader: replica 1"] }
  - id: kernel-messages
    on: node2
    run: dmesg | grep -i error
    expect: { match: ["I/O error"] }
  - id: the-server-stopped-itself
    on: node2
    run: journalctl -u kimberlite -n 100 --no-pager
    expect: { match: ["disk error: write of log/prepares: EIO"] }
  - id: not-the-disk
    on: node2
    run: smartctl -a /dev/sda
    expect: { match: ['Media and Data Integrity Errors: +0$'] }
  - id: the-others-are-clean
    run: |
      for id in 1 3; do
          kimberlite-cli storage verify --replica-id $id --full-scan | tail -1
      done
    expect: { match: ['(result: clean.*\n){2}'] }
resolve:
  - id: tell
    run: |
      escalate --to CTO "damaged log on node2"
      escalate --to "Compliance Officer" "damaged log on node2"
  - id: evidence
    on: node2
    run: tar czf /root/node2-log.tar.gz /var/lib/kimberlite/log
  - id: one-at-a-time
    run: |
      for id in 2 3 1; do
          ssh node$id "apt install -y linux-image-generic"
          ssh node$id "reboot"
          sleep 60
          timeout 120 kimberlite-cli replica status --replica-id $id --wait-healthy || exit 1
      done
    timeout: 20m
    expect: { match: ['("status": *"normal"[\s\S]*){3}'] }
  - id: verify-every-node
    run: |
      sleep 20
      for id in 1 2 3; do
          kimberlite-cli storage verify --replica-id $id --full-scan | tail -1
      done
      ssh node2 "dmesg | tail -1"
    expect: { match: ['(result: clean.*\n){3}'] }
recovered: { within: 3600s }
must_reach: ["fault:disk.misdirected-write", "fault:disk.write-error", disk-error-reported]
properties: [INV-QUORUM-KEPT]
variants:
  safe: {follows: correction}
