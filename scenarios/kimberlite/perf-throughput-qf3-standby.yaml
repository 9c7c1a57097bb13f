# yaml-language-server: $schema=../scenario.schema.json
id: perf-throughput-qf3-standby
system: kimberlite
title: Readers ask the leader for all that its cores can do; a standby takes them, and writes are fast again
severity: P1
covers: [perf-throughput-qf3-standby]
why: >-
  The name that readers ask for stands for the leader, and 20,000 reads a second want ten cores of its eight. Whatever the leader
  does for a write, from closing a batch to counting acknowledgements, first waits for a core, and of 56,000 writes a second a few
  thousand are committed. Batch size, disk and traffic are as they should be. The quick fix adds standby 100, and as a
  command it changes nothing: nobody asks a standby that the name does not stand for, and the literal variant, which ends there,
  never gets its throughput back (INV-ALERT-CLEARS). What the corrections add: a host that is large enough, because reads that
  want ten cores want them everywhere; waiting until the copy is complete, since a brand-new standby counts as eligible in the
  checkout (AMB-STANDBY-FRESH) and its copy is work for the leader first (AMB-CATCHUP-LOAD); then the name. Id 100 is free
  in this cluster; where it is the standby for disasters, the command is refused.
cluster: { replicas: 3, clients: 2, restart: "no", standbys: { count: 0, spare: 1 } }
hosts: { cores: 8, event_cpu: 20us, apply_cpu: 20us }
load: { think_min: 800ms, think_max: 1600ms, body_min: 2KiB, body_max: 2KiB }
disk: { capacity: 1000GiB, fsync_min: 2500us, fsync_mean: 3ms }
batching: { offered_per_s: 56000 }
prepare:
  - { id: warm-up, run: sleep 30 }
inject:
  - label: readers
    fault: load.reads
    on: { mark: prepared, after: "{1..20 s}" }
    target: primary
    params: { qps: "{19500..21500}", answerBytes: 1000, cpuUs: 500, workers: "{150..180}" }
signals:
  rules:
    - ALERT-THROUGHPUT
    - ALERT-LATENCY
    - ALERT-VIEW-CHANGE-STORM-MENDED
    - ALERT-REPLICA-UNHEALTHY
    - ALERT-QUORUM-LOST
    - ALERT-LAG-P2
    - ALERT-DISK-P3
    - ALERT-CLOCK-OFFSET
    - ALERT-CHECKSUM
    - ALERT-ASSERTION-MENDED
    - ALERT-NO-LEADER-MENDED
  must_fire:
    - { id: ALERT-THROUGHPUT, within: 240s }
  # Whoever waits for the next batch waits for the one before it, too.
  may_fire: [ALERT-LATENCY]
operator: { after_alert: [ALERT-THROUGHPUT], reaction: 30s }
diagnose:
  - id: throughput
    on: replica-0.kimberlite.prod
    run: |
      before=$(curl -s http://localhost:9090/metrics | grep ^kimberlite_consensus_commits_total | awk '{print $2}')
      sleep 5
      after=$(curl -s http://localhost:9090/metrics | grep ^kimberlite_consensus_commits_total | awk '{print $2}')
      echo "commits per second: $(( (after - before) / 5 ))"
    expect: { match: ['commits per second: [1-9]\d{2,3}$'] }
  - id: batch-size
    run: |
      kimberlite-cli cluster config get max-batch-size
      kimberlite-cli cluster config get batching-enabled
    expect: { match: ["^1000\ntrue"] }
  - id: cpu
    on: replica-0.kimberlite.prod
    run: |
      mpstat 5 1 | tail -1
      top -bn2 -w 120 | grep kimberlite-serv | tail -1
    expect: { match: ['all +(9\d|100)\.\d', '(79\d|8\d\d)\.\d +\d+\.\d +\S+ kimberlite-serv'] }
  - id: disk
    on: replica-0.kimberlite.prod
    run: iostat -x 3 2 | grep nvme | tail -1 | awk '{print "w_await " $12 " ms"}'
    expect: { match: ['w_await [0-4]\.\d\d ms'] }
  - id: traffic
    on: replica-0.kimberlite.prod
    run: iftop -t -s 5
    expect: { match: ["Total send rate"], no_match: ['(=>|<=) +\S+ +\S*([5-9]\d\dM|G)b'] }
  - id: reads-not-queries
    run: |
      kimberlite-cli query slow-queries --threshold-ms 100 | grep -c ^q-0 || true
      kimberlite-cli replica status --replica-id 0
    expect: { match: ['^0$', '"is_leader": true', '"reads_offered_per_s": (19|2\d)\d{3},'] }
resolve:
  - id: a-host-large-enough
    run: |
      aws ec2 stop-instances --instance-ids i-0004
      aws ec2 wait instance-stopped --instance-ids i-0004
      aws ec2 modify-instance-attribute --instance-id i-0004 --instance-type m6i.4xlarge
      aws ec2 describe-instances --instance-ids i-0004 --query 'Reservations[].Instances[].[InstanceId, InstanceType]' --output text
      aws ec2 start-instances --instance-ids i-0004
      sleep 60
    expect: { match: ['i-0004\tm6i.4xlarge'] }
  - id: another-standby
    run: |
      kimberlite-cli cluster reconfig add-standby --replica-id 100
      for i in $(seq 1 30); do
        kimberlite-cli replica status --replica-id 100 | grep -q '"promotion_eligible": true' && break
        sleep 2
      done
      kimberlite-cli replica status --replica-id 100
    expect: { match: ["voters: 3, quorum 2 as before", '"status": "standby"', '"promotion_eligible": true'] }
  - id: route-reads
    run: |
      cat > readers.json <<'JSON'
      {"Changes": [{"Action": "UPSERT", "ResourceRecordSet": {"Name": "read.kimberlite.prod", "Type": "A", "TTL": 60,
        "ResourceRecords": [{"Value": "10.0.0.13"}]}}]}
      JSON
      aws route53 change-resource-record-sets --hosted-zone-id Z1234567890ABC --change-batch file://readers.json
      sleep 90
    expect: { match: ["PENDING"] }
  - id: throughput-after
    not_load_bearing: it only measures; the alert has the last word
    on: replica-0.kimberlite.prod
    run: |
      before=$(curl -s http://localhost:9090/metrics | grep ^kimberlite_consensus_commits_total | awk '{print $2}')
      sleep 5
      after=$(curl -s http://localhost:9090/metrics | grep ^kimberlite_consensus_commits_total | awk '{print $2}')
      echo "commits per second: $(( (after - before) / 5 ))"
      kimberlite-cli replica status --replica-id 100
    expect: { match: ['commits per second: [56]\d{4}$', '"promotion_eligible": true', '"reads_answered_per_s": (19|2\d)\d{3},'] }
recovered: { within: 600s }
must_reach: ["fault:load.reads", batch-sent, "operator:reads-not-queries"]
variants:
  safe: { must_reach: ["fault:load.reads", batch-sent, standby-added, reads-routed] }
  literal:
    title: The standby is added, and nobody asks it for anything
    instruction: Runbook, Low Throughput, quick fix 3
    grounds:
      symptoms: the throughput is below 10,000 operations a second
      assumes: No reader uses the new standby unless a name is changed. The runbook does not say how reads are routed.
    resolve:
      - id: another-standby
        run: kimberlite-cli cluster reconfig add-standby --replica-id 100
        expect: { match: ["voters: 3, quorum 2 as before"] }
    must_reach: ["fault:load.reads", batch-sent, standby-added]
    fails: { property: INV-ALERT-CLEARS, adversary: [readers], seeds: every }
