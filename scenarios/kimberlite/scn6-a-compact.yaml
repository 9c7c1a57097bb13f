# yaml-language-server: $schema=../scenario.schema.json
id: scn6-a-compact
system: kimberlite
title: A data disk runs full of log segments; compaction with reserved room frees it (the correction is a guard)
severity: P1
covers: [scn6-a-compact]
why: >-
  The log of replica 2 grows until its disk is full. What the replica loses there is not its journal, which is
  allocated beforehand, but its next checkpoint: it finds no room, and nothing past it is applied, so the replica falls
  behind although every process runs. Compaction is the cure, and it needs room itself: on a full disk the literal
  procedure stops with "No space left on device" (AMB-COMPACT-SPACE). The smallest correction is a guard of the product,
  one log segment kept in reserve; it is on in the safe variant and off in the literal one. The usage gauge is sampled
  every five minutes, so that the rungs of the alert come late and in another order than the disk fills.
cluster: { replicas: 3, clients: 3, restart: "no", checkpoint_ops: 32 }
load: { think_min: 300ms, think_max: 1s, streams: 512 }
prepare:
  - id: what-grows
    run: |
      setup-growth --kind log --replica-id 2
      sleep 20
inject:
  - label: growth
    fault: disk.full
    on: { mark: prepared, after: "{1..60 s}" }
    target: [2]
    params: { percent: "{91..94}" }
  - label: growth-to-the-brim
    fault: disk.full
    on: { mark: "alert:ALERT-DISK-P1", after: "{30..200 s}" }
    target: [2]
    params: { percent: 100 }
signals:
  rules:
    - ALERT-DISK-P3
    - ALERT-DISK-P1
    - ALERT-DISK-P0
    - ALERT-LAG-P1
    - ALERT-REPLICA-UNHEALTHY
    - ALERT-QUORUM-LOST
    - ALERT-ASSERTION-MENDED
    - ALERT-CHECKSUM
  must_fire:
    - { id: ALERT-DISK-P1, within: 330s }
    - { id: ALERT-DISK-P3, within: 640s }
    - { id: ALERT-DISK-P0, within: 640s }
  may_fire: [ALERT-LAG-P1]
operator: { after_alert: [ALERT-DISK-P0], reaction: 30s }
diagnose:
  - id: usage
    on: replica-2.kimberlite.prod
    run: df -h /var/lib/kimberlite
    expect: { match: ["100% /var/lib/kimberlite"] }
  - id: what-is-large
    on: replica-2.kimberlite.prod
    run: du -sh /var/lib/kimberlite/* | sort -h | tail -1
    expect: { match: ['^6[0-9]G\s+/var/lib/kimberlite/log$'] }
  - id: what-is-refused
    on: replica-2.kimberlite.prod
    run: journalctl -u kimberlite -n 20 --no-pager
    expect: { match: ["no space left on device: checkpoint refused"] }
resolve:
  - id: compact
    run: kimberlite-cli storage compact --replica-id 2 --aggressive
    expect: { match: ["freed: 5[0-9]G"] }
  - id: usage-after
    on: replica-2.kimberlite.prod
    run: df -h /var/lib/kimberlite
    expect: { match: [" [1-7]?[0-9]% /var/lib/kimberlite"] }
  - id: caught-up
    run: timeout 60 kimberlite-cli replica status --replica-id 2 --wait-healthy
    expect: { match: ["normal"] }
  - id: verify
    run: kimberlite-cli storage verify --replica-id 2 --full-scan
    expect: { match: ["hash chain: valid", "result: clean"] }
recovered: { within: 600s }
must_reach: ["fault:disk.full", checkpoint-no-space, state-transfer-installed]
variants:
  safe: {}
  literal:
    title: Compaction of a full disk without reserved room
    instruction: Runbook, Scenario 6, option A
    grounds:
      symptoms: a disk is over 90 % full
      assumes: Compaction needs free space, and the disk fills completely before the operator acts.
    guards_off: [compact-reserved-space]
    must_reach: ["fault:disk.full", checkpoint-no-space]
    fails: { property: INV-STEP-AS-EXPECTED, adversary: [growth, growth-to-the-brim], seeds: every }
