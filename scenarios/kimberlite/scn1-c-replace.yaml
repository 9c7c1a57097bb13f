# yaml-language-server: $schema=../scenario.schema.json
id: scn1-c-replace
system: kimberlite
title: The hardware of replica 2 is gone for good; a new machine takes its place in one joint change
severity: P2
covers: [scn1-c-replace]
why: >-
  Option C removes replica 2, replaces the machine and adds replica 2 again. The product rejects the first step, because two is an
  even size (AMB-REMOVE-EVEN), and the last one, because replica 2 is still a member: the procedure stops midway with two
  replicas of three. Without the rule it is worse, and that is the literal variant: a cluster of two needs both, so the next
  crash stops it, where two of three with one dead would have stopped as well but were mended by any restart of the third. The
  smallest correction is one joint change that replaces 2 by a new number 3 (AMB-REUSE-ID): the newcomer follows the log until
  it holds it (AMB-NO-LEARNER), old and new voters decide together, and the size stays three. The one backup that is left crashes in the moment in
  which old and new voters begin to decide together: the change waits for it.
cluster: {replicas: 3, spares: 1, clients: 3, restart: 'no', checkpoint_ops: 64}
load: {think_min: 300ms, think_max: 900ms}
prepare:
  - {id: warm-up, run: sleep 20}
inject:
  - label: hardware
    fault: host.down
    on: {mark: prepared, after: '{1..10 s}'}
    target: [2]
    for: 24h
  - label: crash-during-change
    fault: process.crash
    on: {mark: membership-change-prepared, nth: 2, after: '{0..400 us}'}
    target: [1]
    for: 20s
signals:
  rules: [ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-NO-LEADER-MENDED, ALERT-ASSERTION-MENDED, ALERT-CHECKSUM]
  must_fire: [{id: ALERT-REPLICA-UNHEALTHY, within: 2m}]
  # Replicas 1 and 2 are both down for the seconds of the second crash.
  may_fire: [ALERT-QUORUM-LOST, ALERT-NO-LEADER-MENDED]
operator: {after_alert: [ALERT-REPLICA-UNHEALTHY], reaction: 30s}
diagnose:
  - id: status
    run: kimberlite-cli replica status --replica-id 2
    expect: {match: [unreachable]}
  - id: host-is-dead
    run: ping -c 3 replica-2.kimberlite.prod
    expect: {code: 1, match: ['100% packet loss']}
  - id: the-other-two
    run: kimberlite-cli cluster status
    expect: {match: ['quorum: available \(2 of 3', '^0 +normal', '^1 +normal', '^2 +unreachable']}
resolve:
  - id: removal-is-refused
    run: kimberlite-cli cluster reconfig remove-replica --replica-id 2
    expect: {code: 1, match: ['cluster size must be odd \(2f\+1\)']}
  - id: adding-2-again-is-refused
    run: kimberlite-cli cluster reconfig add-replica --replica-id 2
    expect: {code: 1, match: ['replica already in cluster']}
  - id: replace-hardware
    on: replica-3.kimberlite.prod
    run: |
      escalate --to "data centre" replica 2 is scrap, rack replica 3 in its place
      systemctl start kimberlite
      sleep 5
      kimberlite-cli replica status --replica-id 3
    expect: {match: ['"status": *"recovering"']}
  - id: replace
    run: kimberlite-cli cluster reconfig replace --remove 2 --add 3
    timeout: 15m
    expect: {match: ['joint: 0, 1, 2 to 0, 1, 3', 'stable: 0, 1, 3']}
  - id: caught-up
    run: |
      timeout 300 kimberlite-cli replica status --replica-id 3 --wait-healthy
      kimberlite-cli cluster status
    expect: {match: ['"status": *"normal"', 'cluster: size 3']}
recovered: {within: 14400s}
must_reach: ['fault:host.down', 'fault:process.crash', membership-joint, membership-stable-settled, 'operator:replace']
properties: [INV-REDUNDANCY-RESTORED]
variants:
  safe: {}
  literal:
    title: Remove, replace and add back as printed, on a product that accepts an even size
    instruction: Runbook, Scenario 1, option C
    grounds:
      symptoms: fewer than three replicas are healthy
      assumes: >-
        We count a temporary membership of two as a failure, and the model accepts it. The product's source rejects an even
        size.
    guards_off: [odd-membership]
    must_reach: ['fault:host.down', membership-stable-settled]
    resolve:
      - id: remove
        run: kimberlite-cli cluster reconfig remove-replica --replica-id 2
        expect: {match: ['stable: 0, 1 ']}
      - id: replace-hardware
        run: |
          escalate --to "data centre" replica 2 is scrap
          mend hardware
          replace-disk replica-2.kimberlite.prod
      - id: add
        run: |
          ssh replica-2.kimberlite.prod "systemctl start kimberlite"
          kimberlite-cli cluster reconfig add-replica --replica-id 2
        expect: {match: ['stable: 0, 1, 2 ']}
    fails: {property: INV-MEMBERSHIP, adversary: [hardware], seeds: every}
