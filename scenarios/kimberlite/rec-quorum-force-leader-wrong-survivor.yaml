# yaml-language-server: $schema=../scenario.schema.json
id: rec-quorum-force-leader-wrong-survivor
system: kimberlite
title: Two of five nodes survive; the one with the longer log is forced, guards of force-leader on
severity: P0
covers: [rec-quorum-force-leader-wrong-survivor]
why: >-
  The printed command forces node 1, whatever the survivors hold (AMB-FORCE-CHOICE). A switch burnt first and cut node1 off, then the fire
  took the rack of node3, node4 and node5, so node2 has acknowledged operations that node1 never saw. Forced as printed, with a
  proper approval, node1 loses them for nothing: an approved loss that another disk would have avoided. The smallest correction
  compares view and op of every data directory that can still be read and forces the best one, which the product's guard
  insists on. The document's cluster has three nodes; there two readable disks are a quorum and nobody needs force,
  so the rehearsal takes five. Membership changes are not rehearsed here: the cluster ends with one member, and the alerts on
  counts, made for three replicas, are not loaded (AMB-THRESH-N5).
cluster: {replicas: 5, clients: 6, naming: node, restart: 'no', checkpoint_ops: 192}
load: {think_min: 1s, think_max: 2s}
prepare:
  - {id: warm-up, run: sleep 20}
inject:
  - label: cut-off
    fault: net.partition
    on: {mark: prepared, after: '{1..5 s}'}
    target: [0]
    for: 6h
    params: {shape: isolate-one}
  - label: fire
    fault: host.down
    on: {mark: 'fault:net.partition', after: '{8..14 s}'}
    target: [2, 3, 4]
    for: 6h
signals:
  rules: [ALERT-NO-LEADER-MENDED, ALERT-ASSERTION-MENDED, ALERT-CHECKSUM]
  must_fire:
    - {id: ALERT-NO-LEADER-MENDED, within: 90s}
operator: {after_alert: [ALERT-NO-LEADER-MENDED], reaction: 120s}
diagnose:
  - id: status
    run: kimberlite-cli cluster status
    expect: {match: ['quorum: lost \([012] of 5', 'leader: none', '^3 +unreachable', '^4 +unreachable', '^5 +unreachable']}
  - id: gone-for-good
    run: |
      escalate --to "data centre" rack of node3, node4 and node5
      for id in 3 4 5; do
        ping -c 3 node$id
      done
    expect: {code: 1, match: ['node3[^%]* 100% packet loss[^%]*node4[^%]* 100% packet loss[^%]*node5[^%]* 100% packet loss']}
resolve:
  - id: gate
    run: |
      escalate --to CTO quorum lost for good, three of five nodes burnt
      sleep 1800
    timeout: 1h
  - id: compare-the-survivors
    run: |
      for id in 1 2; do
        echo "node$id $(kimberlite-cli storage verify --replica-id $id --full-scan | grep -o 'to op [0-9]*')"
      done
    expect: {match: ['node1 to op \d+\n.*node2 to op \d+']}
  - id: node2-has-more
    run: |
      op() { kimberlite-cli storage verify --replica-id $1 --full-scan | grep -o 'to op [0-9]*' | grep -o '[0-9]*'; }
      test $(op 2) -gt $(op 1) && decide node2 is the best survivor
    expect: {match: ['best survivor']}
  - id: approval
    run: approve --what data-loss --by CTO
  - id: stop-both
    run: |
      ssh node1 "systemctl stop kimberlite"
      ssh node2 "systemctl stop kimberlite"
  - id: keep-a-copy
    on: node2
    run: cp -a /var/lib/kimberlite /root/before-force
  - id: fence
    run: |
      for id in 1 3 4 5; do
        fence node$id --by "data centre"
      done
  - id: force
    on: node2
    run: kimberlite-admin force-leader --node-id 2 --data-dir /var/lib/kimberlite
    expect: {match: ['node 2 is the only member, epoch 1', 'members dropped: 1, 3, 4, 5']}
  - {id: start, on: node2, run: systemctl start kimberlite}
  - id: writes
    run: |
      sleep 10
      before=$(kimberlite-cli replica status --replica-id 2 | jq .commit_number)
      sleep 30
      after=$(kimberlite-cli replica status --replica-id 2 | jq .commit_number)
      echo "committed in 30 s: $((after - before))"
      kimberlite-cli cluster status
    expect: {match: ['committed in 30 s: [1-9]', 'size 1, epoch 1', 'leader: replica 2']}
recovered: {within: 2h}
must_reach: ['fault:net.partition', 'fault:host.down', 'operator:force', view-started, client-retry-answered]
properties: [INV-LOSS-APPROVED]
variants:
  safe: {}
  literal:
    title: Node 1 is forced as printed
    instruction: Troubleshooting, Recovering from Quorum Loss, step 2
    grounds:
      symptoms: a majority of the nodes is down for good
      departs: >-
        The operator takes the example's node id 1 without comparing the survivors, and adds fencing steps. The guide warns of
        lost data.
    # The guard force-needs-best-survivor stays on. It cannot compare with node2, which is fenced by then.
    must_reach: ['fault:net.partition', 'fault:host.down', 'operator:force']
    resolve:
      - id: gate
        run: escalate --to CTO quorum lost for good, three of five nodes burnt
      - id: approval
        run: approve --what data-loss --by CTO
      - id: fence
        run: |
          for id in 2 3 4 5; do
            fence node$id --by "data centre"
          done
      - id: force
        on: node1
        run: |
          systemctl stop kimberlite
          kimberlite-admin force-leader --node-id 1 --data-dir /var/lib/kimberlite
        expect: {match: ['node 1 is the only member']}
      - {id: start, on: node1, run: systemctl start kimberlite}
      - id: watch
        run: |
          sleep 30
          kimberlite-cli cluster status
        expect: {match: ['leader: replica 1']}
    fails: {property: INV-LOSS-APPROVED, adversary: [cut-off, fire], seeds: every}
