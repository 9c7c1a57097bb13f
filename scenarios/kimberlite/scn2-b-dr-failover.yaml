# yaml-language-server: $schema=../scenario.schema.json
id: scn2-b-dr-failover
system: kimberlite
title: The region is lost; the standby of the other one is promoted, fenced from what may come back
severity: P0
covers: [scn2-b-dr-failover]
why: >-
  All three replicas lose power and the region's links at one instant; standby 100 in the other region holds the log up to a
  few messages. The text promotes it and changes the name. Whether the old region is dead it does not ask (AMB-FAILOVER-FENCE):
  here it comes back by itself minutes later, elects a leader, and clients whose name server's answer has not expired write to
  it while others write to the new side (AMB-DNS). The corrections are the guards of failover: the members of the old
  configuration are fenced first. The standby cannot know whether the silent region still commits, so its lag grows with the
  silence: it is read, and the approval names it as a figure (AMB-FAILOVER-LAG); without one the command refuses. And the promotion is a configuration of its own with the next epoch, because no quorum is left that could
  agree to a change (AMB-JOINT-IMPOSSIBLE). It leaves one voter (AMB-SINGLE-VOTER-DR): the risk is accepted by name, and the old
  region, when it comes back, stays cut off (AMB-FAILBACK). The alerts on counts of healthy replicas say
  nothing here: nobody is left to export them (AMB-ALERT-ABSENT).
cluster:
  replicas: 3
  clients: 6
  restart: always
  standbys: {count: 1, dns_ttl: 4m}
load: {think_min: 200ms, think_max: 600ms}
prepare:
  - id: plan-b
    run: |
      sleep 20
      cat > failover-to-dr.json <<'JSON'
      {"Changes": [{"Action": "UPSERT", "ResourceRecordSet": {"Name": "db.kimberlite.prod", "Type": "CNAME", "TTL": 240,
        "ResourceRecords": [{"Value": "replica-100.kimberlite.prod"}]}}]}
      JSON
      kimberlite-cli replica status --replica-id 100
    expect: {match: ['"status": "standby"', '"promotion_eligible": true']}
inject:
  - label: region-cut
    fault: net.partition
    on: {mark: prepared, after: '{5..20 s}'}
    target: [0, 1, 2]
    for: '{170..250 s}'
    params: {shape: region}
  - label: region-dark
    fault: host.down
    on: {mark: 'fault:net.partition'}
    target: [0, 1, 2]
    for: '{100..160 s}'
signals:
  rules: [ALERT-ALL-DOWN-MENDED, ALERT-A-STANDBY-LAG, ALERT-A-STANDBY-INEL, ALERT-ASSERTION-MENDED, ALERT-CHECKSUM]
  must_fire:
    - {id: ALERT-ALL-DOWN-MENDED, within: 75s}
    - {id: ALERT-A-STANDBY-INEL, within: 45s}
operator: {after_alert: [ALERT-ALL-DOWN-MENDED], reaction: 10s}
diagnose:
  - id: nobody-answers
    run: |
      for id in 0 1 2; do ping -c 3 -W 1 replica-$id.kimberlite.prod || true; done
      kimberlite-cli cluster status || true
    expect: {match: ['no replica answers', '3 packets transmitted, 0 received']}
  - id: standby
    run: kimberlite-cli replica status --replica-id 100
    expect: {match: ['"status": "standby"', '"promotion_eligible": false', '"lag_ops": 0', '"lag_ms": \d{5}', '"primary_silent_ms": \d{5}']}
resolve:
  - id: fence
    run: for id in 0 1 2; do fence replica-$id --by "data centre"; done
  - id: refused
    run: kimberlite-cli cluster failover --target-region us-west-2 --promote-standby 100 --approve-data-loss-risk
    expect: {code: 1, match: ['lag \d{5,} ms, 0 ops', 'refused: the standby is not eligible']}
  - id: approval
    run: |
      lag=$(kimberlite-cli replica status --replica-id 100 | jq .lag_ms)
      echo $((lag + 10000)) > accepted-ms
      approve --what data-loss --by CTO
      echo "the CTO accepts the loss of $(cat accepted-ms) ms"
    expect: {match: ['accepts the loss of \d{5,} ms']}
  - id: failover
    run: >-
      kimberlite-cli cluster failover --target-region us-west-2 --promote-standby 100 --approve-data-loss-risk
      --accept-loss-ms $(cat accepted-ms)
    expect: {match: ['declared loss: at most the last \d{5,} ms', 'replica 100: standby -> normal, leader of epoch 1', 'voters left: 1']}
  - id: name
    run: aws route53 change-resource-record-sets --hosted-zone-id Z1234567890ABC --change-batch file://failover-to-dr.json
    expect: {match: ['PENDING']}
  - id: one-voter
    run: decide one voter until the old region follows again, accepted by the CTO
recovered: {within: 60s}
must_reach: ['fault:net.partition', 'fault:host.down', 'operator:refused', 'operator:failover', dns-changed, view-started]
properties: [INV-NO-SPLIT-BRAIN, INV-LOSS-APPROVED]
variants:
  safe: {}
  literal:
    title: The same by the text alone, on a product that lets it happen
    instruction: Runbook, Scenario 2, option B
    grounds:
      symptoms: fewer than two replicas are healthy, and all writes fail
      assumes: >-
        The runbook has no step that fences the old region. We assume that the failover command does not fence it either, and
        that the region returns within the lifetime of a DNS answer.
    guards_off: [failover-needs-fencing, failover-needs-eligible, failover-new-epoch]
    must_reach: ['fault:net.partition', 'fault:host.down', 'operator:failover', dns-changed]
    resolve:
      - id: failover
        run: kimberlite-cli cluster failover --target-region us-west-2 --promote-standby 100 --approve-data-loss-risk
        expect: {match: ['replica 100: standby -> normal']}
      - id: name
        run: aws route53 change-resource-record-sets --hosted-zone-id Z1234567890ABC --change-batch file://failover-to-dr.json
      - id: watch
        run: |
          sleep 240
          kimberlite-cli cluster status
    fails: {property: INV-NO-SPLIT-BRAIN, adversary: [region-cut, region-dark], seeds: every}
