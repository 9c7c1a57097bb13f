# yaml-language-server: $schema=../scenario.schema.json
id: scn5-full
system: kimberlite
title: A replica stops on its own assertion; evidence, a restore and an approval before it rejoins
severity: P0
covers: [scn5-full]
why: >-
  A failed assertion means a bug or broken hardware, so what the replica holds is evidence first and a replica last. The
  rehearsal flips the commit number of replica 2 in memory beyond its log, checks that its own assertion stops it before it
  says or writes anything, and works through the procedure. The counter that the runbook watches dies with the process
  (AMB-COUNTER-RESET); the page comes from the log line. The smallest correction: do not remove one of three, because
  isolation is enough and the removal is refused (AMB-REMOVE-EVEN), and start and rejoin at the end, for which the runbook
  has no command (AMB-REJOIN-MISSING). The restore is a precaution, rehearsed for its safety: the disk is whole here.
cluster: {replicas: 3, clients: 3, restart: 'no'}
load: {think_min: 1s, think_max: 3s}
prepare:
  - id: backup
    run: |
      sleep 60
      setup-backup --name snapshot-verified-20260205.tar.gz --replica-id 0
      sleep 30
    expect: {match: ['backed up to op \d+']}
inject:
  - label: bit-flip
    fault: memory.corrupt
    on: {mark: prepared, after: '{1..20 s}'}
    target: [2]
signals:
  rules: [ALERT-ASSERTION, ALERT-ASSERTION-MENDED, ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-CHECKSUM, ALERT-CLOCK-OFFSET]
  must_fire:
    - {id: ALERT-ASSERTION-MENDED, within: 60s}
    - {id: ALERT-REPLICA-UNHEALTHY, within: 75s}
operator: {after_alert: [ALERT-ASSERTION-MENDED], reaction: 120s}
diagnose:
  - id: isolate
    run: kimberlite-cli replica isolate --replica-id 2 --reason "assertion-failure"
    expect: {match: ['isolated \(server not running', 'remaining voters: 0, 1']}
  - id: dump
    run: kimberlite-cli debug dump-state --replica-id 2 > /tmp/assertion-failure-$(date +%s).json
  - id: look-at-the-dump
    run: jq '[.source, .stop_cause, (.memory.commit_number > .memory.op_number), .disk.damaged]' -c /tmp/assertion-failure-*.json
    expect: {match: ['\["core","assertion",true,0\]']}
  - id: export
    run: kimberlite-cli storage export --replica-id 2 --output /tmp/storage-export.tar.gz
    expect: {match: ['[1-9]\d+ bytes']}
  - id: message
    on: replica-2.kimberlite.prod
    run: journalctl -u kimberlite --since "10 minutes ago" | grep "assertion failed"
    expect: {match: ['assertion failed: commit_number <= op_number']}
  - id: disk-errors
    on: replica-2.kimberlite.prod
    run: smartctl -a /dev/nvme0n1
    expect: {match: ['Integrity Errors: +0$']}
  - id: memory-errors
    on: replica-2.kimberlite.prod
    run: memtester 1G 1
    expect: {match: ['Done'], no_match: ['FAIL']}
resolve:
  - id: ticket
    run: >-
      open-ticket --title "assertion failed: commit_number <= op_number on replica 2"
      /tmp/assertion-failure-*.json /tmp/storage-export.tar.gz
  - id: engineering
    run: escalate --to "Kimberlite Engineering" P0, formal verification violation
  - id: keep-isolated
    run: |
      decide not removed: a membership of two is refused, and isolation already keeps the replica out
      kimberlite-cli cluster status
    expect: {match: ['quorum: available \(2 of 3']}
  - id: restore
    run: |
      kimberlite-cli storage restore \
          --replica-id 2 \
          --backup-source "s3://backups/snapshot-verified-20260205.tar.gz" \
          --verify-hash-chain
    expect: {match: ['hash chain: valid', 'without a vote']}
  - id: verify
    run: kimberlite-cli storage verify --replica-id 2 --full-scan
    expect: {match: ['result: clean']}
  - id: proofs
    run: kimberlite-cli replica test-all-kani-proofs --replica-id 2
    expect: {match: ['all proofs passed']}
  - id: approval
    run: |
      sleep 1200
      approve --what rejoin --by "Kimberlite Engineering"
    timeout: 30m
  - id: start
    on: replica-2.kimberlite.prod
    run: |
      systemctl start kimberlite
      sleep 5
      systemctl is-active kimberlite
    expect: {match: ['^active']}
  - id: still-isolated
    run: kimberlite-cli replica status --replica-id 2
    expect: {match: ['"status": *"isolated"']}
  - id: rejoin
    run: kimberlite-cli replica rejoin --replica-id 2
    expect: {match: ['replica 2: recovering']}
  - id: watch
    run: timeout 300 kimberlite-cli replica status --replica-id 2 --wait-healthy
    expect: {match: ['"status": *"normal"']}
    timeout: 10m
recovered: {within: 4h}
must_reach:
  - 'fault:memory.corrupt'
  - injected-violation-seen
  - assertion-failed
  - nonce-protocol-answered
  - vote-regained
properties: [INV-EVIDENCE-FIRST]
variants:
  safe: {}
  literal:
    title: The same by the text alone, which removes one replica of three
    instruction: Runbook, Scenario 5, resolution step 3
    grounds:
      symptoms: an assertion has failed
      assumes: >-
        The command remove-replica rejects an even size, as the product's library does. The product has no such command that
        we could read.
    must_reach: ['fault:memory.corrupt', injected-violation-seen, assertion-failed, 'operator:remove']
    resolve:
      - id: ticket
        run: >-
          open-ticket --title "assertion failed: commit_number <= op_number on replica 2"
          /tmp/assertion-failure-*.json /tmp/storage-export.tar.gz
      - id: engineering
        run: escalate --to "Kimberlite Engineering" P0, formal verification violation
      - id: remove
        run: kimberlite-cli cluster reconfig remove-replica --replica-id 2
      - id: restore
        run: |
          kimberlite-cli storage restore \
              --replica-id 2 \
              --backup-source "s3://backups/snapshot-verified-20260205.tar.gz" \
              --verify-hash-chain
      - id: verify
        run: |
          kimberlite-cli storage verify --replica-id 2 --full-scan
          kimberlite-cli replica test-all-kani-proofs --replica-id 2
    fails: {property: INV-STEP-AS-EXPECTED, adversary: [bit-flip], seeds: every}
