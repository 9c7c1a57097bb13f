# yaml-language-server: $schema=../scenario.schema.json
id: scn4-cpu-scale-up
system: kimberlite
title: A backup without enough CPU lags; its host gets a larger instance
severity: P1
covers: [scn4-cpu-scale-up]
why: >-
  An agent that has to run takes the two cores of replica 1, and the server's fair share of 2 percent of a core is less than
  it needs: the backup handles what the leader sends seconds late. Disk and network are well. The text says "larger instance"
  without a command: the replica has to be stopped for it. That is harmless only while the two others hold the log. Here
  replica 2 dies just before, as hosts do; the literal variant resizes replica 1 as the text says and leaves one replica of
  three, where the corrected one looks at the others first and brings replica 2 back.
cluster: {replicas: 3, clients: 3, restart: 'no'}
hosts: {cores: 2, event_cpu: 1200us, credit: 6ms}
load: {think_min: 2500ms, think_max: 5s, reads: 0%}
prepare:
  - {id: warm-up, run: sleep 30}
inject:
  - label: agent
    fault: load.cpu
    on: {mark: prepared, after: '{1..20 s}'}
    target: [1]
    params: {threads: '{94..100}'}
  - label: other-dies
    fault: process.crash
    on: {mark: 'operator:processor', after: '{0..1 s}'}
    target: [2]
    params: {cause: crash}
signals:
  rules: [ALERT-LAG-P1, ALERT-VIEW-CHANGE-STORM-MENDED, ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-CLOCK-OFFSET, ALERT-CHECKSUM, ALERT-DISK-P1]
  must_fire:
    - {id: ALERT-LAG-P1, within: 300s}
  # A replica that answers late measures the clocks of its peers badly.
  may_fire: [ALERT-REPLICA-UNHEALTHY, ALERT-CLOCK-OFFSET]
operator: {after_alert: [ALERT-LAG-P1], reaction: 30s}
diagnose:
  - id: lag
    run: kimberlite-cli replication lag --all
    expect: {match: ['^1 +\S+ +\d+ +\d{4,}$']}
  - id: disk
    on: replica-1.kimberlite.prod
    run: iostat -x 5 3 | grep nvme | tail -1 | awk '{print "w_await " $12 " ms"}'
    expect: {match: ['w_await \d\.\d+ ms']}
  - id: processor
    on: replica-1.kimberlite.prod
    run: |
      mpstat -P ALL 5 1
      top -bn2 -w 120 | grep -A2 PID | tail -2
    expect: {match: [' 1 +(9\d|100)\.\d', '(1[89]\d|200)\.\d +0\.0 +\S+ agent']}
resolve:
  - id: others-first
    run: |
      sleep 5
      kimberlite-cli cluster status
      kimberlite-cli replica status --replica-id 2 | grep -q normal || ssh replica-2.kimberlite.prod "systemctl start kimberlite"
      timeout 120 kimberlite-cli replica status --replica-id 2 --wait-healthy
    expect: {match: ['^2 +unreachable', '"status": *"normal"']}
  - id: resize
    run: |
      aws ec2 stop-instances --instance-ids i-0002
      aws ec2 wait instance-stopped --instance-ids i-0002
      aws ec2 modify-instance-attribute --instance-id i-0002 --instance-type m6i.4xlarge
      aws ec2 describe-instances --instance-ids i-0002 --query 'Reservations[].Instances[].[InstanceId, InstanceType]' --output text
      aws ec2 start-instances --instance-ids i-0002
      timeout 900 kimberlite-cli replica status --replica-id 1 --wait-healthy
    timeout: 20m
    expect: {match: ['i-0002\tm6i.4xlarge']}
  - id: measured
    not_load_bearing: it only measures; the alert has the last word
    run: |
      sleep 60
      kimberlite-cli cluster status
    expect: {match: ['quorum: available \(3 of 3', '^1 +normal +\d+ +\d+ +\d+ +\d+ +\d{1,3} ']}
recovered: {within: 1800s}
must_reach: ['fault:load.cpu', 'fault:process.crash', 'operator:processor']
properties: [INV-QUORUM-KEPT]
variants:
  safe:
    title: A larger instance for the lagging backup, once the two others are known to be well
  literal:
    title: The backup's host is resized without a look at the others
    instruction: Runbook, Scenario 4, CPU bottleneck, step 1
    grounds:
      symptoms: a replica lags by more than a second
      assumes: Another replica dies just before the resize. The runbook gives no commands for it, so these are ours.
    resolve:
      - id: resize
        run: |
          sleep 2
          aws ec2 stop-instances --instance-ids i-0002
          aws ec2 wait instance-stopped --instance-ids i-0002
          aws ec2 modify-instance-attribute --instance-id i-0002 --instance-type m6i.4xlarge
          aws ec2 start-instances --instance-ids i-0002
        timeout: 20m
    fails: {property: INV-QUORUM-KEPT, adversary: [agent, other-dies], seeds: every}
