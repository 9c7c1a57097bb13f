# yaml-language-server: $schema=../scenario.schema.json
id: ts2-cause3-network
system: kimberlite
title: The nodes stand in regions far from each other and every write waits for the way
severity: P1
covers: [ts2-cause3-network]
why: >-
  Each node is in another region, sixty milliseconds and more from the next, and a write waits for the nearer of two answers.
  The alert of the guide needs ten minutes above its limit, so the writes have been slow for a quarter of an hour when
  somebody comes; the runbook's own alert is there after two minutes. Disks and CPU are idle, nothing is lost, and ping shows the
  distance. The guide's solution is to put all nodes into one availability zone (AMB-SAME-AZ): the literal variant does, one
  node at a time with a full catch-up between, and is fast until that zone fails, which takes every node at once
  (INV-QUORUM-KEPT). The smallest correction is one region and a zone for each: the round trip stays under a
  millisecond, and the same failure of a zone costs one node. Both meet it.
cluster: { replicas: 3, clients: 3, restart: "no", naming: node }
load: { think_min: 800ms, think_max: 2s, reads: 0% }
prepare:
  - { id: warm-up, run: sleep 20 }
inject:
  - label: far-apart
    fault: net.placement
    on: { mark: prepared, after: "{1..20 s}" }
    target: [0, 1, 2]
    params: { latencyUsMin: "{55..75 ms}" }
  - label: zone-power
    fault: host.site-down
    on: { mark: "operator:afterwards", after: "{5..15 s}" }
    target: [1]
    for: "{60..90 s}"
    params: { level: zone }
signals:
  rules:
    - ALERT-WRITE-LATENCY
    - ALERT-LATENCY
    - ALERT-REPLICA-UNHEALTHY
    - ALERT-QUORUM-LOST
    - ALERT-DISK-P3
    - ALERT-CLOCK-OFFSET
    - ALERT-CHECKSUM
  must_fire:
    - { id: ALERT-LATENCY, within: 240s }
    - { id: ALERT-WRITE-LATENCY, within: 900s }
  # While a node is moved, and while its zone is dark.
  may_fire: [ALERT-REPLICA-UNHEALTHY]
operator: { after_alert: [ALERT-WRITE-LATENCY], start: 300s, reaction: 30s }
diagnose:
  - id: io
    run: |
      for node in node1 node2 node3; do
          ssh $node "iostat -x 1 10" | grep nvme | tail -1 | awk '{print "w_await " $12}'
      done
    expect: { match: ['^(w_await \d\.\d+\n?){3}$'] }
  - id: histogram
    on: node1
    run: curl -s http://localhost:9090/metrics | grep kmb_write_duration_seconds
    expect: { match: ['le="0.1"'] }
  - id: not-full
    run: |
      for node in node1 node2 node3; do
          ssh $node "df -h /var/lib/kimberlite"
      done
    expect: { match: ['( \d% /var/lib/kimberlite\s[\s\S]*){3}'] }
  - id: round-trips
    on: node1
    run: |
      ping -c 10 -W 1 node2 | tail -2
      ping -c 10 -W 1 node3 | tail -2
    expect: { match: ['( 0% packet loss[\s\S]*= [\d.]+/1\d\d\.\d+/[\s\S]*){2}'] }
  - id: where
    on: node1
    run: |
      mtr -r -c 10 node2
      aws ec2 describe-instance-topology --query 'Instances[].[InstanceId, AvailabilityZone]' --output text
    expect: { match: ['^  1\.\|-- leaf\.\S+ +0\.0% +10 +\S+ +[0-4]\.\d .*\n  2\.\|-- gateway', 'us-east-1a[\s\S]*us-west-2a[\s\S]*eu-west-1a'] }
resolve:
  - id: move-node3
    run: |
      aws ec2 stop-instances --instance-ids i-0003
      aws ec2 wait instance-stopped --instance-ids i-0003
      move-host node3 --zone us-east-1c
      aws ec2 start-instances --instance-ids i-0003
      timeout 180 kimberlite-cli replica status --replica-id 3 --wait-healthy
      kimberlite-cli cluster status
    expect: { match: ['quorum: available \(3 of 3'] }
  - id: move-node2
    run: |
      aws ec2 stop-instances --instance-ids i-0002
      aws ec2 wait instance-stopped --instance-ids i-0002
      move-host node2 --zone us-east-1b
      aws ec2 start-instances --instance-ids i-0002
      timeout 180 kimberlite-cli replica status --replica-id 2 --wait-healthy
      kimberlite-cli cluster status
    expect: { match: ['quorum: available \(3 of 3'] }
  - id: move-node1
    run: |
      aws ec2 stop-instances --instance-ids i-0001
      aws ec2 wait instance-stopped --instance-ids i-0001
      move-host node1 --zone us-east-1a
      aws ec2 start-instances --instance-ids i-0001
      timeout 180 kimberlite-cli replica status --replica-id 1 --wait-healthy
      kimberlite-cli cluster status
    expect: { match: ['quorum: available \(3 of 3'] }
  - id: round-trip-after
    on: node1
    run: ping -c 10 node2 | tail -1
    expect: { match: ['= [\d.]+/0\.\d+/'] }
  - id: fast-again
    run: |
      sleep 90
      for node in node1 node2 node3; do
          curl -s http://$node:9090/metrics | grep '^kimberlite_consensus_commit_latency_seconds{quantile="0.99' || true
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
      timeout 180 kimberlite-cli replica status --replica-id 2 --wait-healthy
    expect: { match: ["normal"] }
recovered: { within: 3600s }
must_reach: ["fault:net.placement", "fault:host.site-down", "operator:afterwards"]
properties: [INV-QUORUM-KEPT]
variants:
  safe: {}
  literal:
    title: All nodes go into one availability zone, which then fails
    instruction: Troubleshooting, Issue 2, cause 3
    grounds:
      symptoms: p99 of the write latency is above 100 ms
      purpose: The step trades the independence of the zones for latency, and the scenario then fails that zone.
    resolve:
      - id: move-node3
        run: |
          aws ec2 stop-instances --instance-ids i-0003
          aws ec2 wait instance-stopped --instance-ids i-0003
          move-host node3 --zone us-east-1a
          aws ec2 start-instances --instance-ids i-0003
          timeout 180 kimberlite-cli replica status --replica-id 3 --wait-healthy
          kimberlite-cli cluster status
        expect: { match: ['quorum: available \(3 of 3'] }
      - id: move-node2
        run: |
          aws ec2 stop-instances --instance-ids i-0002
          aws ec2 wait instance-stopped --instance-ids i-0002
          move-host node2 --zone us-east-1a
          aws ec2 start-instances --instance-ids i-0002
          timeout 180 kimberlite-cli replica status --replica-id 2 --wait-healthy
          kimberlite-cli cluster status
        expect: { match: ['quorum: available \(3 of 3'] }
      - id: move-node1
        run: |
          aws ec2 stop-instances --instance-ids i-0001
          aws ec2 wait instance-stopped --instance-ids i-0001
          move-host node1 --zone us-east-1a
          aws ec2 start-instances --instance-ids i-0001
          timeout 180 kimberlite-cli replica status --replica-id 1 --wait-healthy
          kimberlite-cli cluster status
        expect: { match: ['quorum: available \(3 of 3'] }
      - id: fast-again
        run: |
          sleep 90
          for node in node1 node2 node3; do
              curl -s http://$node:9090/metrics | grep '^kimberlite_consensus_commit_latency_seconds{quantile="0.99' || true
          done
        expect: { match: ['"0.99"} 0\.0[0-4]'], no_match: ['"0.99"} (0\.[1-9]|[1-9])'] }
      - { id: afterwards, run: sleep 60 }
    fails: { property: INV-QUORUM-KEPT, adversary: [far-apart, zone-power], seeds: every }
