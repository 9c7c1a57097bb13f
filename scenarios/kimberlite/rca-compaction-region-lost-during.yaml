# yaml-language-server: $schema=../scenario.schema.json
id: rca-compaction-region-lost-during
system: kimberlite
title: The region is lost while the standby is behind; its lag is read, its disk relieved, then it is promoted
severity: P0
covers: [rca-compaction-region-lost-during]
why: >-
  The compaction of standby 100 has not run for months; its log of 800 GB takes every operation that its disk can do, and
  the standby falls seconds behind and is not eligible. Before anybody has compacted, the region is lost. The text of the
  failover promotes what is there, with an approval that no figure stands behind: everything that the standby had heard and
  not yet written is lost, far more than the second that was promised (AMB-FAILOVER-LAG). Ineligibility begins at 100 ms and
  the alerts at 500 ms (AMB-LAG-ELIGIBILITY), so an alert on eligibility itself is rehearsed beside them. The correction:
  the command prints the lag and refuses; what the standby lacks is approved as a figure that the loss must not pass; and
  its disk gets its operations back first, which brings no lost entry back but lets it carry the writes as leader. Then a
  second copy: an empty host of that region follows as standby 101, because one voter alone would lose everything with its
  disk (AMB-SINGLE-VOTER-DR). The old region comes back by itself and stays cut off. 3,000 operations a second of the disk
  are scaled down with the load. So is the time until the region is lost: a standby whose log has no room is brought to the
  head by a checkpoint in the end, here about a minute after the page, and a region lost right after that costs nothing.
cluster:
  replicas: 3
  clients: 4
  restart: always
  standbys: {count: 1, spare: 1, dns_ttl: 2m}
disk: {capacity: 1000GiB}
load: {think_min: 500ms, think_max: 1500ms}
prepare:
  - id: scene
    run: |
      setup-growth --kind log --replica-id 100
      sleep 20
      cat > failover-to-dr.json <<'JSON'
      {"Changes": [{"Action": "UPSERT", "ResourceRecordSet": {"Name": "db.kimberlite.prod", "Type": "CNAME", "TTL": 120,
        "ResourceRecords": [{"Value": "replica-100.kimberlite.prod"}]}}]}
      JSON
inject:
  - label: log-grown
    fault: disk.full
    on: {mark: prepared}
    target: [3]
    params: {percent: 80}
  - label: iops-exhausted
    fault: disk.iops-burst
    on: {mark: prepared, after: '{1..20 s}'}
    target: [3]
    params: {baselineIops: 3, burstIops: 3, creditsMax: 0, credits: 0}
  - label: region-cut
    fault: net.partition
    on: {mark: 'alert:ALERT-LAG-P1', after: '{10..30 s}'}
    target: [0, 1, 2]
    for: '{10..12 m}'
    params: {shape: region}
  - label: region-dark
    fault: host.down
    on: {mark: 'fault:net.partition'}
    target: [0, 1, 2]
    for: '{6..9 m}'
signals:
  rules: [ALERT-LAG-P1, ALERT-LAG-P2, ALERT-ALL-DOWN-MENDED, ALERT-A-STANDBY-LAG, ALERT-A-STANDBY-INEL, ALERT-ASSERTION-MENDED, ALERT-CHECKSUM]
  must_fire:
    - {id: ALERT-A-STANDBY-INEL, within: 60s}
    - {id: ALERT-LAG-P1, within: 150s}
    - {id: ALERT-ALL-DOWN-MENDED, within: 340s}
  may_fire: [ALERT-LAG-P2, ALERT-A-STANDBY-LAG]
operator: {after_alert: [ALERT-ALL-DOWN-MENDED], reaction: 10s}
diagnose:
  - id: nobody-answers
    run: kimberlite-cli cluster status || true
    expect: {match: ['no replica answers']}
  - id: standby
    run: kimberlite-cli replica status --replica-id 100
    expect: {match: ['"promotion_eligible": false', '"not_eligible_because": "lag \d{4,} ms', '"lag_ops": [1-9]']}
  - id: why
    on: replica-100.kimberlite.prod
    run: du -sh /var/lib/kimberlite/* | sort -h | tail -1
    expect: {match: ['^800G\s+/var/lib/kimberlite/log$']}
resolve:
  - id: fence
    run: for id in 0 1 2; do fence replica-$id --by "data centre"; done
  - id: refused
    run: kimberlite-cli cluster failover --target-region us-west-2 --promote-standby 100 --approve-data-loss-risk
    expect: {code: 1, match: ['lag \d{4,} ms', 'refused: the standby is not eligible']}
  - id: more-operations
    run: |
      volume=$(aws ec2 describe-volumes --query 'Volumes[].[VolumeId, Tags[0].Value]' --output text | awk '/replica-100/ {print $1}')
      aws ec2 modify-volume --volume-id $volume --iops 10000
      sleep 180
  - id: approval
    run: |
      lag=$(kimberlite-cli replica status --replica-id 100 | jq .lag_ms)
      approve --what data-loss --by CTO
      echo "the CTO accepts the loss of $((lag + 10000)) ms"
    expect: {match: ['accepts the loss of \d+ ms']}
  - id: failover
    run: |
      lag=$(kimberlite-cli replica status --replica-id 100 | jq .lag_ms)
      kimberlite-cli cluster failover --target-region us-west-2 --promote-standby 100 --approve-data-loss-risk --accept-loss-ms $((lag + 10000))
    expect: {match: ['declared loss: at most the last \d+ ms', 'replica 100: standby -> normal, leader of epoch 1']}
  - id: name
    run: aws route53 change-resource-record-sets --hosted-zone-id Z1234567890ABC --change-batch file://failover-to-dr.json
  - id: second-copy
    run: |
      decide one voter until the region is rebuilt, accepted by the CTO
      kimberlite-cli cluster reconfig add-standby --replica-id 101
      sleep 20
      kimberlite-cli replica status --replica-id 101
    expect: {match: ['voters: 1, quorum 1 as before', '"status": "standby"', '"promotion_eligible": true']}
  - id: writes-are-fast
    run: |
      sleep 180
      before=$(kimberlite-cli replica status --replica-id 100 | jq .commit_number)
      sleep 30
      after=$(kimberlite-cli replica status --replica-id 100 | jq .commit_number)
      echo "committed in 30 s: $((after - before))"
    expect: {match: ['committed in 30 s: 1\d\d$']}
    not_load_bearing: looks only; four clients ask for about 120
recovered: {within: 30m}
must_reach: ['fault:disk.iops-burst', 'fault:net.partition', 'fault:host.down', 'operator:refused', 'operator:failover', dns-changed, standby-added]
properties: [INV-NO-SPLIT-BRAIN, INV-LOSS-APPROVED]
variants:
  safe: {}
  literal:
    title: The same, promoted at once with an approval that no figure stands behind
    instruction: Runbook, Scenario 2, option B
    grounds:
      symptoms: fewer than two replicas are healthy, and all writes fail
      purpose: The option --approve-data-loss-risk accepts the loss of what the standby lacks.
    guards_off: [failover-needs-eligible]
    must_reach: ['fault:disk.iops-burst', 'fault:net.partition', 'fault:host.down']
    properties: [INV-NO-SPLIT-BRAIN]
    resolve:
      - id: fence
        run: for id in 0 1 2; do fence replica-$id --by "data centre"; done
      - id: failover
        run: kimberlite-cli cluster failover --target-region us-west-2 --promote-standby 100 --approve-data-loss-risk
      - id: name
        run: aws route53 change-resource-record-sets --hosted-zone-id Z1234567890ABC --change-batch file://failover-to-dr.json
    fails: {property: INV-PROMOTE-CONSISTENT, adversary: [iops-exhausted, region-cut, region-dark], seeds: every}
