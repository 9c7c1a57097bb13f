# yaml-language-server: $schema=../scenario.schema.json
id: scn4-emergency-isolate
system: kimberlite
title: The disk of a backup takes a second for a sync; the replica is isolated, its disk mended, and it rejoins
severity: P1
covers: [scn4-emergency-isolate]
why: >-
  Replica 1 acknowledges seconds late and falls further behind, whatever is tried. The heading says remove, the command
  isolates (AMB-ISOLATE-REMOVE): no vote and no client traffic, the membership stays three. That leaves no spare, so the
  other two are looked at first, as the product's guard does (AMB-ISOLATE-QUORUM). The text ends with the word rejoin
  and gives no command (AMB-REJOIN-MISSING). Without one the replica stays isolated, with its server up and its lag gone
  from the graphs: reduced redundancy for good. The smallest correction is the rejoin, after which it recovers from its
  peers and votes again.
cluster: {replicas: 3, clients: 3, restart: 'no', checkpoint_ops: 64}
load: {think_min: 600ms, think_max: 1800ms, reads: 0%}
prepare:
  - {id: warm-up, run: sleep 20}
inject:
  - label: slow-disk
    fault: disk.slow
    on: {mark: prepared, after: '{1..20 s}'}
    target: [1]
    for: 12h
    params: {factorPermille: '{2200000..2600000}'}
signals:
  rules: [ALERT-LAG-P1, ALERT-LAG-P2, ALERT-LATENCY, ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-NO-LEADER-MENDED, ALERT-ASSERTION-MENDED, ALERT-CHECKSUM]
  must_fire: [{id: ALERT-LAG-P1, within: 240s}]
  # An isolated replica is not healthy.
  may_fire: [ALERT-LAG-P2, ALERT-REPLICA-UNHEALTHY]
operator: {after_alert: [ALERT-LAG-P1], reaction: 30s}
diagnose:
  - id: lag
    run: kimberlite-cli replication lag --all
    # One reading may catch a dip below the second of the alert.
    expect: {match: ['^1 .* [1-9]\d* +([5-9]\d\d|[1-9]\d{3,})$', '^2 +normal +\d+ +\d{1,2}$']}
  - id: disk
    on: replica-1.kimberlite.prod
    run: iostat -x 5 3 | grep nvme | tail -1 | awk '{print "w_await " $12 " %util " $23}'
    expect: {match: ['^w_await \d{2,}\.\d+ %util (100|9\d)\.\d+$']}
  - id: network
    on: replica-1.kimberlite.prod
    run: ping -c 10 replica-0.kimberlite.prod | tail -1
    expect: {match: ['= [\d.]+/[0-4]\.\d+/']}
  - id: the-other-two
    run: kimberlite-cli cluster status
    expect: {match: ['quorum: available', 'leader: replica 0', '^2 +normal']}
resolve:
  - id: isolate
    run: kimberlite-cli replica isolate --replica-id 1 --reason "lag-exceeded"
    expect: {match: ['replica 1: isolated', 'remaining voters: 0, 2']}
  - id: writes-go-on
    run: |
      before=$(kimberlite-cli replica status --replica-id 0 | jq .commit_number)
      sleep 30
      after=$(kimberlite-cli replica status --replica-id 0 | jq .commit_number)
      echo "committed in 30 s: $((after - before))"
      kimberlite-cli cluster status
    expect: {match: ['committed in 30 s: [1-9]', '^1 +isolated', 'cluster: size 3', 'quorum: available \(2 of 3']}
  - id: mend-the-disk
    run: |
      escalate --to "data centre" the controller of replica 1 has lost its cache battery
      mend slow-disk
  - id: rejoin
    run: |
      kimberlite-cli replica rejoin --replica-id 1
      timeout 300 kimberlite-cli replica status --replica-id 1 --wait-healthy
    timeout: 6m
    expect: {match: ['replica 1: recovering', '"status": *"normal"']}
  - id: no-lag
    run: |
      sleep 10
      kimberlite-cli replication lag --all
      kimberlite-cli cluster status
    expect: {match: ['quorum: available \(3 of 3', '^1 +normal +\d +\d{1,2}$']}
recovered: {within: 1800s}
must_reach: ['fault:disk.slow', 'operator:isolate', 'operator:writes-go-on']
properties: [INV-REDUNDANCY-RESTORED]
variants:
  safe:
    follows: correction
    must_reach: ['fault:disk.slow', 'operator:isolate', 'operator:rejoin']
