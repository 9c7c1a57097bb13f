# A scenario of your own, with its alert rules beside it: npx firedrill run examples/drills/slow-uplink.yaml
id: slow-uplink
system: kimberlite
title: A bad cable makes the leader's uplink slow
severity: P1
covers: [slow-uplink]
why: Every replica looks healthy, so only the latency of commits can tell.
cluster: {replicas: 3, clients: 2}
load: {think_min: 200ms, think_max: 600ms}
inject:
  - label: bad-cable
    fault: net.degrade
    on: {mark: ack, nth: 20}
    target: primary
    for: 30m
    params: {latencyUsMin: 30ms, latencyUsMean: 40ms}
signals:
  rules: [CommitsCrawl]
  must_fire: [{id: CommitsCrawl, within: 2m}]
operator: {after_alert: [CommitsCrawl], reaction: 10s}
diagnose:
  - id: ping
    on: replica-0
    run: ping -c 3 replica-1
    expect: {match: ['time=\d{2,}']}
resolve:
  - id: swap-cable
    run: mend bad-cable
recovered: {within: 5m}
must_reach: ["alert:CommitsCrawl", "operator:swap-cable"]
variants:
  safe: {}
