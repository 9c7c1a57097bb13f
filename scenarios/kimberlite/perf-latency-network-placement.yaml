# yaml-language-server: $schema=../scenario.schema.json
id: perf-latency-network-placement
system: kimberlite
title: The replicas were started again in regions far from each other
severity: P1
covers: [perf-latency-network-placement]
why: >-
  After a shortage of capacity the provider started the hosts again wherever there was room: each replica in another
  region. Nothing is broken, and every commit waits for a round trip over that distance. mtr shows no loss and no slow
  switch, the way is long from the gateway on, and the provider's own topology says why. The remedy is to move the
  replicas together, one at a time, because moving one means stopping it; the leader comes last. The tree says
  "placement groups" without saying which kind (AMB-PLACEMENT). With the one that packs hosts into a rack the latency is
  as good as it can be, until that rack loses its power and with it all three replicas (INV-QUORUM-KEPT). The smallest
  correction is the kind that spreads them over racks of their own. A rack fails afterwards.
cluster: { replicas: 3, clients: 3, restart: "no" }
load: { think_min: 500ms, think_max: 1500ms, reads: 0% }
prepare:
  - { id: warm-up, run: sleep 20 }
inject:
  - label: far-apart
    fault: net.placement
    on: { mark: prepared, after: "{1..20 s}" }
    target: [0, 1, 2]
    params: { latencyUsMin: "{55..75 ms}" }
  - label: rack-power
    fault: host.site-down
    on: { mark: "operator:afterwards", after: "{5..15 s}" }
    target: [1]
    for: "{60..90 s}"
    params: { level: rack }
signals:
  rules:
    - ALERT-LATENCY
    - ALERT-LAG-P1
    - ALERT-VIEW-CHANGE-STORM-MENDED
    - ALERT-REPLICA-UNHEALTHY
    - ALERT-QUORUM-LOST
    - ALERT-CLOCK-OFFSET
    - ALERT-CHECKSUM
    - ALERT-DISK-P1
  must_fire:
    - { id: ALERT-LATENCY, within: 240s }
  # While a replica is moved, and while its rack is dark.
  may_fire: [ALERT-REPLICA-UNHEALTHY, ALERT-LAG-P1]
operator: { after_alert: [ALERT-LATENCY], reaction: 30s }
diagnose:
  - id: not-the-disk
    run: |
      for id in 0 1 2; do
          ssh replica-$id.kimberlite.prod "iostat -x 5 2" | grep nvme | tail -1 | awk '{print "w_await " $12}'
      done
    expect: { match: ['^(w_await \d\.\d+\n?){3}$'] }
  - id: round-trip
    on: replica-0.kimberlite.prod
    run: ping -c 10 -W 1 replica-1.kimberlite.prod | tail -2
    expect: { match: [' 0% packet loss', '= [\d.]+/1\d\d\.\d+/'] }
  - id: where
    on: replica-0.kimberlite.prod
    run: mtr -r -c 10 replica-1.kimberlite.prod
    expect: { match: ['^  1\.\|-- leaf\.\S+ +0\.0% +10 +\S+ +[0-4]\.\d .*\n  2\.\|-- gateway\S+ +0\.0% +10 +\S+ +1\d\d\.\d .*\n'], no_match: ['[1-9]\.\d%'] }
  - id: not-the-switch
    on: replica-0.kimberlite.prod
    run: ethtool -S eth0
    expect: { match: ['rx_crc_errors: 0$', 'rx_pause_frames: 0$'] }
  - id: topology
    run: aws ec2 describe-instance-topology --query 'Instances[].[InstanceId, AvailabilityZone]' --output text
    expect: { match: ['i-0001\tus-east-1a\ni-0002\tus-west-2a\ni-0003\teu-west-1a'] }
resolve:
  - id: a-group
    run: aws ec2 create-placement-group --group-name apart --strategy spread
    expect: { match: ['"Strategy": "spread"'] }
  - id: move-2
    run: |
      aws ec2 stop-instances --instance-ids i-0003
      aws ec2 wait instance-stopped --instance-ids i-0003
      move-host replica-2 --zone us-east-1a
      aws ec2 modify-instance-placement --instance-id i-0003 --group-name apart
      aws ec2 start-instances --instance-ids i-0003
      timeout 180 kimberlite-cli replica status --replica-id 2 --wait-healthy
      kimberlite-cli cluster status
    expect: { match: ['quorum: available \(3 of 3'] }
  - id: move-1
    run: |
      aws ec2 stop-instances --instance-ids i-0002
      aws ec2 wait instance-stopped --instance-ids i-0002
      move-host replica-1 --zone us-east-1a
      aws ec2 modify-instance-placement --instance-id i-0002 --group-name apart
      aws ec2 start-instances --instance-ids i-0002
      timeout 180 kimberlite-cli replica status --replica-id 1 --wait-healthy
      kimberlite-cli cluster status
    expect: { match: ['quorum: available \(3 of 3'] }
  - id: move-0
    run: |
      aws ec2 stop-instances --instance-ids i-0001
      aws ec2 wait instance-stopped --instance-ids i-0001
      aws ec2 modify-instance-placement --instance-id i-0001 --group-name apart
      aws ec2 start-instances --instance-ids i-0001
      timeout 180 kimberlite-cli replica status --replica-id 0 --wait-healthy
      kimberlite-cli cluster status
    expect: { match: ['quorum: available \(3 of 3'] }
  - id: round-trip-after
    on: replica-0.kimberlite.prod
    run: ping -c 10 replica-1.kimberlite.prod | tail -1
    expect: { match: ['= [\d.]+/0\.\d+/'] }
  - id: fast-again
    run: |
      sleep 90
      for id in 0 1 2; do
          curl -s http://replica-$id.kimberlite.prod:9090/metrics | grep '^kimberlite_consensus_commit_latency_seconds{quantile="0.99' || true
      done
    expect: { match: ['"0.99"} 0\.0[0-4]'], no_match: ['"0.99"} (0\.[1-9]|[1-9])'] }
  - id: afterwards
    run: |
      sleep 50
      kimberlite-cli cluster status || true
    expect: { match: ['quorum: available \(2 of 3'] }
  - id: power-returns
    run: |
      sleep 60
      timeout 180 kimberlite-cli replica status --replica-id 1 --wait-healthy
    expect: { match: ["normal"] }
recovered: { within: 3600s }
must_reach: ["fault:net.placement", "fault:host.site-down", "operator:afterwards"]
properties: [INV-QUORUM-KEPT]
variants:
  safe: {follows: correction}
