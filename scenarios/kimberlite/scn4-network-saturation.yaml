# yaml-language-server: $schema=../scenario.schema.json
id: scn4-network-saturation
system: kimberlite
title: A copy job fills the link from the leader to one replica
severity: P1
covers: [scn4-network-saturation]
why: >-
  Somebody copies backups from the leader's host to replica 1's with rsync, as fast as the link takes them. The job
  keeps the buffer before the link full, so every message of the log stands one to two seconds behind it: replica 1
  acknowledges late and its lag passes 1000 ms, while the other backup keeps the commits fast. iftop names the link,
  what the service sends on it, what others do, and that it is as much as the link can take; the disk of replica 1 is
  idle and nothing is lost. A queue in one direction only also looks like a wrong clock to anybody who measures by round
  trips: the alert on clock offsets may fire, and is a consequence. The section ends with the check (AMB-NET-NO-ACTION).
  The smallest correction is to tell network operations and to end the job by its owner; it may go on at night, with a
  limit.
cluster: { replicas: 3, clients: 3, restart: "no" }
load: { think_min: 300ms, think_max: 900ms, reads: 0% }
prepare:
  - { id: warm-up, run: sleep 20 }
inject:
  - label: copy-job
    fault: net.competing-traffic
    on: { mark: prepared, after: "{1..20 s}" }
    target: [1]
    params: { fromHost: 0, bufferUs: "{1300..2200 ms}" }
signals:
  rules:
    - ALERT-LAG-P2
    - ALERT-LAG-P1
    - ALERT-LATENCY
    - ALERT-VIEW-CHANGE-STORM-MENDED
    - ALERT-REPLICA-UNHEALTHY
    - ALERT-QUORUM-LOST
    - ALERT-CLOCK-OFFSET
    - ALERT-CHECKSUM
    - ALERT-DISK-P1
  must_fire:
    - { id: ALERT-LAG-P2, within: 240s }
    - { id: ALERT-LAG-P1, within: 240s }
  # Answers come back faster than questions go out: half of the difference looks like an offset of the clocks.
  may_fire: [ALERT-CLOCK-OFFSET]
operator: { after_alert: [ALERT-LAG-P1], reaction: 30s }
diagnose:
  - id: lag
    run: kimberlite-cli replication lag --all
    # One reading may catch a dip below the second of the alert.
    expect: { match: ['^1 +normal +[1-9]\d* +([5-9]\d\d|\d{4})$', '^2 +normal +\d+ +\d{1,2}$'] }
  - id: not-the-disk
    on: replica-1.kimberlite.prod
    run: iostat -x 5 3 | grep nvme | tail -1 | awk '{print "w_await " $12}'
    expect: { match: ['^w_await \d\.\d+$'] }
  - id: traffic
    on: replica-1.kimberlite.prod
    run: iftop -t -s 10
    expect: { match: ['^ +1 replica-1\S+ +=>.*\n +replica-0\S+ +<= +\S+ +9\d\dMb '] }
  - id: nothing-lost
    on: replica-1.kimberlite.prod
    run: ethtool -S eth0
    expect: { match: ['rx_crc_errors: 0$', 'rx_pause_frames: 0$'] }
  - id: not-the-cpu
    on: replica-1.kimberlite.prod
    run: top -bn1 -w 120
    expect: { no_match: ["other-work"] }
  - id: whose
    on: replica-0.kimberlite.prod
    run: pgrep -f rsync
    expect: { match: ['^7\d\d\d$'] }
resolve:
  - id: call-the-network
    run: escalate --to "network operations" the link from replica 0 to replica 1 is full of a backup copy
  - id: end-the-copy
    on: replica-0.kimberlite.prod
    run: kill $(pgrep -f rsync)
  - id: link-is-free
    on: replica-1.kimberlite.prod
    run: |
      sleep 10
      iftop -t -s 10
    expect: { match: ["Total send rate"], no_match: ['(=>|<=) +\S+ +\S*(\d{3}M|G)b'] }
  - id: lag-is-gone
    run: kimberlite-cli replication lag --all
    expect: { match: ['^1 +normal +\d+ +\d{1,2}$'] }
recovered: { within: 600s }
must_reach: ["fault:net.competing-traffic", "operator:lag-is-gone"]
properties: [INV-CATCHUP]
variants:
  safe: {follows: correction}
