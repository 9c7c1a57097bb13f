# yaml-language-server: $schema=../scenario.schema.json
id: perf-latency-cpu-scale
system: kimberlite
title: Hosts that have become too small get larger instances, one replica after the other
severity: P1
covers: [perf-latency-cpu-scale]
why: >-
  Writes have grown, and on every host an agent that has to run shares two cores with the server, whose fair share of 7
  percent of a core is no longer enough: commits take longer than 100 ms, and nothing can be killed. The tree says
  "larger instance" and no more. A host is resized while it is off, so whoever does all of them in one go stops the
  second replica while the first is still down, and the quorum is gone. The correction is the order: backups first, each
  normal and caught up again before the next, the leader last, which costs one view change.
cluster: {replicas: 3, clients: 3, restart: 'no'}
hosts: {cores: 2, event_cpu: 800us, credit: 6ms}
load: {think_min: 700ms, think_max: 1300ms, reads: 0%}
prepare:
  - {id: warm-up, run: sleep 30}
inject:
  - label: agent
    fault: load.cpu
    on: {mark: prepared, after: '{1..10 s}'}
    target: all-replicas
    params: {threads: '{24..28}'}
  - label: growth
    fault: load.write
    on: {mark: 'fault:load.cpu', after: '{0..5 s}'}
    target: [3, 4, 5]
    params: {thinkUs: '{280..320 ms}'}
signals:
  rules: [ALERT-LATENCY, ALERT-LAG-P1, ALERT-VIEW-CHANGE-STORM-MENDED, ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-CLOCK-OFFSET, ALERT-CHECKSUM, ALERT-DISK-P1]
  must_fire:
    - {id: ALERT-LATENCY, within: 240s}
  # A replica is off while its host is resized.
  may_fire: [ALERT-REPLICA-UNHEALTHY, ALERT-LAG-P1]
operator: {after_alert: [ALERT-LATENCY], reaction: 30s}
diagnose:
  - id: disk
    on: replica-0.kimberlite.prod
    run: iostat -x 5 3 | grep nvme | tail -1 | awk '{print "w_await " $12 " ms"}'
    expect: {match: ['w_await \d\.\d+ ms']}
  - id: network
    on: replica-0.kimberlite.prod
    run: ping -c 20 -i 0.2 replica-1 | tail -2
    expect: {match: [' 0% packet loss.*\nrtt .* = [\d.]+/[0-4]\.\d+/']}
  - id: size
    run: kimberlite-cli cluster status
    expect: {match: ['leader: replica 0', 'quorum: available \(3 of 3']}
  - id: processor
    run: |
      for id in 0 1 2; do
        ssh replica-$id.kimberlite.prod "mpstat 5 1" | tail -1
        ssh replica-$id.kimberlite.prod "top -bn2 -w 120" | grep agent | tail -1
      done
      kimberlite-cli query slow-queries --threshold-ms 100
    expect: {match: ['(.*all +(9\d|100)\.\d.* \d\.\d\d\n.*[12]\d\d\.\d +0\.0 +\S+ agent\n){3}'], no_match: ['^q-']}
  - id: instances
    run: aws ec2 describe-instances --query 'Reservations[].Instances[].[InstanceId, Tags[0].Value, InstanceType, State.Name]' --output text
    expect: {match: ['i-0001\treplica-0.kimberlite.prod\tm6i.large\trunning']}
resolve:
  - id: backups
    run: |
      for id in 1 2; do
        instance=$(aws ec2 describe-instances --filters "Name=tag:Name,Values=replica-$id.*" --query 'Reservations[].Instances[].InstanceId' --output text)
        aws ec2 stop-instances --instance-ids $instance
        aws ec2 wait instance-stopped --instance-ids $instance
        aws ec2 modify-instance-attribute --instance-id $instance --instance-type m6i.4xlarge
        aws ec2 describe-instances --instance-ids $instance --query 'Reservations[].Instances[].[InstanceId, InstanceType]' --output text
        aws ec2 start-instances --instance-ids $instance
        timeout 600 kimberlite-cli replica status --replica-id $id --wait-healthy
      done
    timeout: 30m
    expect: {match: ['i-0002\tm6i.4xlarge', 'i-0003\tm6i.4xlarge', '"status": *"normal"[\s\S]*"status": *"normal"']}
  - id: leader
    run: |
      aws ec2 stop-instances --instance-ids i-0001
      aws ec2 wait instance-stopped --instance-ids i-0001
      aws ec2 modify-instance-attribute --instance-id i-0001 --instance-type m6i.4xlarge
      aws ec2 describe-instances --instance-ids i-0001 --query 'Reservations[].Instances[].[InstanceId, InstanceType]' --output text
      aws ec2 start-instances --instance-ids i-0001
      timeout 600 kimberlite-cli replica status --replica-id 0 --wait-healthy
    timeout: 15m
    expect: {match: ['i-0001\tm6i.4xlarge', '"status": *"normal"']}
  - id: measured
    run: |
      sleep 150
      kimberlite-cli cluster status
      for id in 0 1 2; do
        curl -s http://replica-$id.kimberlite.prod:9090/metrics | grep 'latency_seconds{quantile="0.99"}'
      done
      true
    expect: {match: ['quorum: available \(3 of 3', 'quantile="0.99"} 0\.0[0-4]'], no_match: ['quantile="0.99"} (0\.[1-9]|[1-9])']}
recovered: {within: 3600s}
must_reach: ['fault:load.cpu', 'fault:load.write', 'operator:instances']
properties: [INV-QUORUM-KEPT]
variants:
  safe:
    follows: correction
    title: Larger instances, backups first and one at a time, the leader last
