# yaml-language-server: $schema=../scenario.schema.json
id: scn4-cpu-add-standbys
system: kimberlite
title: Reads take all cores of the standby; another standby takes half of them
severity: P1
covers: [scn4-cpu-add-standbys]
why: >-
  Applications ask standby 100 for more than its four cores can answer. Its event loop waits for a core whenever it
  wakes up, handles the log seconds late, and the standby may not be promoted; disk and network of its host are well,
  and so are the replicas. The text says "more standbys" and gives no command; that of the throughput section names id
  100, which is the standby in need (AMB-CATCHUP-LOAD), so the new one is 101. A new standby takes no load by itself.
  The corrections wait until 101 has copied everything (a brand-new one counts as eligible in the checkout,
  AMB-STANDBY-FRESH, and would answer from an empty state) and then put both under the name that the readers ask for.
  A quarter of an hour is enough for that here. A standby that reads no message for a second
  takes the primary for silent and shows its lag of the last contact, so its eligibility is asked for until it is lost.
cluster: { replicas: 3, clients: 3, restart: "no", standbys: { count: 1, spare: 1 } }
hosts: { cores: 4 }
load: { think_min: 300ms, think_max: 900ms, reads: 0% }
prepare:
  - id: warm-up
    run: |
      sleep 20
      kimberlite-cli replica status --replica-id 100
    expect: { match: ['"status": "standby"', '"promotion_eligible": true'] }
inject:
  - label: readers
    fault: load.reads
    on: { mark: prepared, after: "{1..20 s}" }
    target: [3]
    params: { qps: "{3800..4400}", answerBytes: 2000, cpuUs: 1500, workers: "{600..680}" }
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
    - { id: ALERT-A-STANDBY-INEL, within: 60s }
    - { id: ALERT-LAG-P1, within: 240s }
  may_fire: [ALERT-LAG-P2, ALERT-A-STANDBY-LAG]
operator: { after_alert: [ALERT-LAG-P1], reaction: 30s }
diagnose:
  - id: lag
    run: kimberlite-cli replication lag --all
    expect: { match: ['^1 +normal +\d+ +\d{1,2}$', '^2 +normal +\d+ +\d{1,2}$', '^100 +standby +[1-9]\d* +\d{3,}$'] }
  - id: not-the-disk
    on: replica-100.kimberlite.prod
    run: iostat -x 5 3 | grep nvme | tail -1 | awk '{print "w_await " $12}'
    expect: { match: ['^w_await \d\.\d+$'] }
  - id: not-the-network
    on: replica-100.kimberlite.prod
    run: iftop -t -s 10
    expect: { match: ["Total send rate"], no_match: ['(=>|<=) +\S+ +\S*(\d{3}M|G)b'] }
  - id: processor
    on: replica-100.kimberlite.prod
    run: |
      mpstat 5 1 | tail -1
      top -bn2 -w 120 | grep kimberlite-serv | tail -1
    expect: { match: ['all +(9\d|100)\.\d', '(39\d|400)\.\d +\d+\.\d +\S+ kimberlite-serv'] }
  - id: reads-not-queries
    run: |
      kimberlite-cli query slow-queries --threshold-ms 100 | grep -c ^q-100 || true
      for i in $(seq 1 10); do
        kimberlite-cli replica status --replica-id 100 > status.json
        grep -q '"promotion_eligible": false' status.json && break
        sleep 2
      done
      cat status.json
    expect:
      {
        match:
          ['^0$', '"promotion_eligible": false', '"reads_offered_per_s": [34]\d{3},', '"reads_limit_per_s": null'],
      }
resolve:
  - id: another-standby
    run: |
      kimberlite-cli cluster reconfig add-standby --replica-id 101
      for i in $(seq 1 30); do
        kimberlite-cli replica status --replica-id 101 | grep -q '"promotion_eligible": true' && break
        sleep 2
      done
      kimberlite-cli replica status --replica-id 101
    expect: { match: ["voters: 3, quorum 2 as before", '"status": "standby"', '"promotion_eligible": true'] }
  - id: route-reads
    run: |
      cat > readers.json <<'JSON'
      {"Changes": [{"Action": "UPSERT", "ResourceRecordSet": {"Name": "read.kimberlite.prod", "Type": "A", "TTL": 60,
        "ResourceRecords": [{"Value": "10.0.0.13"}, {"Value": "10.0.0.14"}]}}]}
      JSON
      aws route53 change-resource-record-sets --hosted-zone-id Z1234567890ABC --change-batch file://readers.json
    expect: { match: ["PENDING"] }
  - id: both-keep-up
    run: |
      sleep 180
      kimberlite-cli cluster status
      for id in 100 101; do kimberlite-cli replica status --replica-id $id; done
    expect:
      {
        match:
          [
            'quorum: available \(3 of 3',
            '"promotion_eligible": true[\s\S]*"reads_answered_per_s": (1[89]|2[012])\d\d,[\s\S]*"promotion_eligible": true[\s\S]*"reads_answered_per_s": (1[89]|2[012])\d\d,',
          ],
      }
recovered: { within: 900s }
must_reach: ["fault:load.reads", "operator:reads-not-queries", standby-added]
properties: [INV-CATCHUP]
variants:
  safe: { follows: correction, must_reach: ["fault:load.reads", standby-added, reads-routed, "operator:both-keep-up"] }
