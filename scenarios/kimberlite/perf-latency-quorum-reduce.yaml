# yaml-language-server: $schema=../scenario.schema.json
id: perf-latency-quorum-reduce
system: kimberlite
title: Five replicas, three of them far away; the cluster goes down to three in one joint change
severity: P1
covers: [perf-latency-quorum-reduce]
why: >-
  Each write waits for three of five replicas, and only two are near: the third answer comes over a link that has become
  slow, and p99 is above 100 ms. The tree's third branch goes from five replicas to three. It gives no command, and the
  removal of one replica is rejected because four is even (AMB-REMOVE-EVEN). The smallest correction removes both in one
  joint change, after the lower tolerance has been accepted: the two near replicas are then a quorum, and p99 falls
  although the links stay as they are. One of those that remain crashes while the change is under way, which must lose
  nothing.
cluster: {replicas: 5, clients: 3, restart: 'no', checkpoint_ops: 64}
load: {think_min: 400ms, think_max: 1200ms, reads: 0%}
prepare:
  - {id: warm-up, run: sleep 20}
inject:
  - label: far-links
    fault: net.degrade
    on: {mark: prepared, after: '{1..20 s}'}
    target: [2, 3, 4]
    for: 12h
    params: {latencyUsMin: '{60..70 ms}', latencyUsMean: 72ms}
  - label: crash-during-change
    fault: process.crash
    on: {mark: membership-change-prepared, after: '{0..200 ms}'}
    target: [2]
    for: 10s
signals:
  rules: [ALERT-LATENCY, ALERT-WRITE-LATENCY, ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-NO-LEADER-MENDED, ALERT-ASSERTION-MENDED, ALERT-CHECKSUM]
  must_fire: [{id: ALERT-LATENCY, within: 300s}]
  may_fire: [ALERT-WRITE-LATENCY, ALERT-REPLICA-UNHEALTHY]
operator: {after_alert: [ALERT-LATENCY], reaction: 30s}
diagnose:
  - id: disk
    on: replica-0.kimberlite.prod
    run: iostat -x 5 3 | grep nvme | tail -1 | awk '{print "w_await " $12 " ms"}'
    expect: {match: ['w_await 0\.\d\d ms']}
  - id: network
    on: replica-0.kimberlite.prod
    run: |
      for id in 1 2 3 4; do
        ping -c 5 replica-$id.kimberlite.prod | grep avg
      done
    expect: {match: ['= [\d.]+/[0-4]\.\d+/.*\n(.*= [\d.]+/1\d\d\.\d+/.*\n){3}']}
  - id: quorum-size
    run: kimberlite-cli cluster status
    expect: {match: ['cluster: size 5', 'quorum: available \(5 of 5 healthy, 3 needed\)', 'leader: replica 0']}
resolve:
  - id: decide
    run: decide a tolerance of one failure is accepted, by the owner of the service
  - id: one-is-refused
    run: kimberlite-cli cluster reconfig remove-replica --replica-id 4
    expect: {code: 1, match: ['cluster size must be odd \(2f\+1\), not 4']}
  - id: reduce
    run: kimberlite-cli cluster reconfig replace --remove 3,4
    expect: {match: ['joint: 0, 1, 2, 3, 4 to 0, 1, 2', 'stable: 0, 1, 2']}
  - id: member-back
    on: replica-2.kimberlite.prod
    run: |
      systemctl start kimberlite
      timeout 120 kimberlite-cli replica status --replica-id 2 --wait-healthy
      kimberlite-cli cluster status
    expect: {match: ['cluster: size 3', 'quorum: available \(3 of 3 healthy, 2 needed\)']}
  - id: stop-the-removed
    run: |
      for id in 3 4; do
        kimberlite-cli replica status --replica-id $id
        ssh replica-$id.kimberlite.prod "systemctl stop kimberlite"
      done
    expect: {match: ['"status": *"removed"[\s\S]*"status": *"removed"']}
  - id: fast-again
    on: replica-0.kimberlite.prod
    run: |
      sleep 90
      curl -s http://localhost:9090/metrics | grep 'latency_seconds{quantile="0.99"}'
    expect: {match: ['quantile="0.99"} 0\.0[0-4]']}
recovered: {within: 600s}
must_reach: ['fault:net.degrade', 'fault:process.crash', membership-joint, membership-stable-settled, replica-retired]
variants:
  safe: {follows: correction}
