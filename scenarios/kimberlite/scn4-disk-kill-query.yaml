# yaml-language-server: $schema=../scenario.schema.json
id: scn4-disk-kill-query
system: kimberlite
title: Runaway queries eat the disk requests of a backup; it lags until they are killed
severity: P1
covers: [scn4-disk-kill-query]
why: >-
  The volume of replica 1 serves a fixed number of requests a second, and a score of analytical statements read a table that is in no
  cache through it. Every write of the journal waits behind their reads, so the backup acknowledges late and its lag grows. The
  CPU is idle and the network is well; what is slow is the disk, and the list of slow queries says for whom. Figures are scaled:
  sixty requests a second stands for the 3000 of the volume.
cluster: {replicas: 3, clients: 3, restart: 'no'}
hosts: {cores: 8}
load: {think_min: 600ms, think_max: 1400ms, reads: 0%}
prepare:
  - {id: warm-up, run: sleep 30}
inject:
  - label: small-volume
    fault: disk.iops-cap
    on: {mark: prepared}
    target: [1]
    params: {iops: '{56..62}'}
  - label: analytics
    fault: load.query
    on: {mark: prepared, after: '{5..20 s}'}
    target: [1]
    params: {sessions: '{20..22}', scanUs: '{50..70 s}', readBytes: 17179869184, thinkUs: 1s}
signals:
  rules: [ALERT-LAG-P1, ALERT-VIEW-CHANGE-STORM-MENDED, ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-CLOCK-OFFSET, ALERT-CHECKSUM, ALERT-DISK-P1]
  must_fire:
    - {id: ALERT-LAG-P1, within: 300s}
operator: {after_alert: [ALERT-LAG-P1], reaction: 30s}
diagnose:
  - id: lag
    run: kimberlite-cli replication lag --all
    expect: {match: ['^1 +\S+ +\d+ +\d{4,}$']}
  - id: disk
    on: replica-1.kimberlite.prod
    run: iostat -x 5 3 | grep nvme | tail -1 | awk '{print "w_await " $12 " ms"}'
    expect: {match: ['w_await ([2-9]\d|\d{3,})\.\d+ ms']}
  - id: network
    on: replica-1.kimberlite.prod
    run: ping -c 20 -i 0.2 replica-0 | tail -2
    expect: {match: [' 0% packet loss.*\nrtt .* = [\d.]+/[0-4]\.\d+/']}
  - id: processor
    on: replica-1.kimberlite.prod
    run: top -bn2 -w 120 | grep kimberlite-serv | tail -1
    expect: {match: [' \d\d?\.\d +\d+\.\d +\S+ kimberlite-serv']}
resolve:
  - id: slow-queries
    not_load_bearing: it only looks; the next step asks for the list again
    run: kimberlite-cli query slow-queries --top 10
    expect: {match: ['(q-1-\d+ +1 +\d{5,} .*analytics .*\n){10}']}
  - id: kill
    run: |
      while [ "$(kimberlite-cli query slow-queries --top 10 | grep -c ^q-)" != 0 ]; do
        for id in $(kimberlite-cli query slow-queries --top 10 | grep ^q- | awk '{print $1}'); do
          kimberlite-cli query kill $id
        done
      done
    expect: {match: ['(killed: q-1-\d+\n){20}']}
  - id: measured
    not_load_bearing: it only measures; the alert has the last word
    run: |
      sleep 30
      until kimberlite-cli cluster status | grep '^1 ' | awk '{exit !($7 < 100)}'; do sleep 5; done
      kimberlite-cli cluster status
      ssh replica-1.kimberlite.prod "iostat -x 10 2" | grep nvme | tail -1 | awk '{print "%util " $23}'
    expect: {match: ['^1 +normal +\d+ +\d+ +\d+ +\d+ +\d{1,2} ', 'util \d?\d\.\d']}
recovered: {within: 300s}
must_reach: ['fault:load.query', 'fault:disk.iops-cap', query-killed]
variants:
  safe: {}
