# yaml-language-server: $schema=../scenario.schema.json
id: scn4-network-throttle
system: kimberlite
title: Reports read so much from the standby that the tunnel between the regions has no room for the log
severity: P1
covers: [scn4-network-throttle]
why: >-
  Reporting jobs ask standby 100 several thousand times a second, and their answers fill the tunnel between the two
  regions, whose limit of 1 Gbit/s holds for both directions together. The log stands in the same queue: the standby's
  lag passes 1000 ms and it may not be promoted, while disk and processor of its host are idle and the replicas keep up
  with each other. Throttled to 1000 reads a second the answers leave room, and the standby catches up within seconds;
  what is beyond the limit is refused, so the limit must not stay: the text has no step that lifts it
  (AMB-TEMP-NO-REVERT). The correction has the owner of the jobs move them to the night, and lifts the limit then, not
  before.
cluster: { replicas: 3, clients: 3, restart: "no", standbys: { count: 1 } }
load: { think_min: 300ms, think_max: 900ms, reads: 0% }
prepare:
  - id: warm-up
    run: |
      sleep 20
      kimberlite-cli replica status --replica-id 100
    expect: { match: ['"status": "standby"', '"promotion_eligible": true'] }
inject:
  - label: reports
    fault: load.reads
    on: { mark: prepared, after: "{1..20 s}" }
    target: [3]
    params: { qps: "{4800..6000}", answerBytes: 28000, bufferUs: "{1000..1400 ms}" }
signals:
  rules:
    - ALERT-LAG-P2
    - ALERT-LAG-P1
    - ALERT-A-STANDBY-INEL
    - ALERT-A-STANDBY-LAG
    - ALERT-LATENCY
    - ALERT-REPLICA-UNHEALTHY
    - ALERT-QUORUM-LOST
    - ALERT-CLOCK-OFFSET
    - ALERT-CHECKSUM
    - ALERT-DISK-P1
  must_fire:
    - { id: ALERT-A-STANDBY-INEL, within: 40s }
    - { id: ALERT-LAG-P2, within: 120s }
    - { id: ALERT-LAG-P1, within: 120s }
  may_fire: [ALERT-A-STANDBY-LAG]
operator: { after_alert: [ALERT-LAG-P1], reaction: 30s }
diagnose:
  - id: lag
    run: kimberlite-cli replication lag --all
    expect: { match: ['^1 +normal +\d+ +\d{1,2}$', '^2 +normal +\d+ +\d{1,2}$', '^100 +standby +[1-9]\d* +\d{4}$'] }
  - id: not-the-disk
    on: replica-100.kimberlite.prod
    run: iostat -x 5 3 | grep nvme | tail -1 | awk '{print "w_await " $12}'
    expect: { match: ['^w_await \d\.\d+$'] }
  - id: traffic
    on: replica-100.kimberlite.prod
    run: iftop -t -s 10
    expect: { match: ['^ +1 replica-100\S+ +=> +\S+ +9\d\dMb .*\n +client-0 +<='] }
  - id: not-the-cpu
    on: replica-100.kimberlite.prod
    run: top -bn1 -w 120
    expect: { no_match: ["other-work"] }
  - id: whose-reads
    run: kimberlite-cli replica status --replica-id 100
    expect:
      {
        match:
          ['"promotion_eligible": false', '"not_eligible_because": "lag \d{4} ms', '"reads_offered_per_s": [4-6]\d{3},', '"reads_limit_per_s": null'],
      }
resolve:
  - id: throttle
    run: kimberlite-cli standby throttle --replica-id 100 --max-qps 1000
    expect: { match: ["standby 100: no limit -> 1000 reads per second"] }
  - id: lag-is-gone
    not_load_bearing: looks whether the throttle helps, before anybody is disturbed
    run: |
      sleep 15
      kimberlite-cli replication lag --all
      kimberlite-cli replica status --replica-id 100
    expect:
      {
        match:
          ['^100 +standby +\d+ +\d{1,3}$', '"promotion_eligible": true', '"reads_answered_per_s": (9\d\d|1000),', '"reads_limit_per_s": 1000'],
      }
  - id: owner-moves-the-jobs
    run: |
      escalate --to "reporting" reads of standby 100 are limited to 1000 a second until your jobs run at night
      mend reports
  - id: lift
    run: |
      kimberlite-cli standby throttle --replica-id 100 --lift
      sleep 20
      kimberlite-cli replica status --replica-id 100
    expect: { match: ["standby 100: 1000 reads per second -> no limit", '"promotion_eligible": true'] }
recovered: { within: 300s }
must_reach: ["fault:load.reads", "operator:lift"]
properties: [INV-CATCHUP]
variants:
  safe: {follows: correction}
