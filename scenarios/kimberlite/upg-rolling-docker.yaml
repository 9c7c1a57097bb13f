# yaml-language-server: $schema=../scenario.schema.json
id: upg-rolling-docker
system: kimberlite
title: v0.3.0 to v0.4.0 with systemd and Docker; the unit's tag is changed, and each replica's own version is looked at
severity: P3
covers: [upg-rolling-docker]
why: >-
  Pulling an image changes nothing that runs, and a restart starts the image that the unit names: v0.3.0 (AMB-DOCKER-TAG).
  Taken literally the loop restarts three replicas and upgrades none, and the check that the text gives cannot tell,
  because the cluster's version is the lowest of all and stays v0.3.0 anyway up to the last replica. The smallest correction is
  the tag in the unit's environment file and a look at the replica's own version after each restart. A replica dies before
  the upgrade, and it begins only when that one is normal again. In each of the first two pauses of five minutes a replica dies that is not being upgraded; systemd starts it again after a minute. The loop
  of the text looks only at the replica that it has just restarted, so each pass first waits, with a limit, until all three
  are normal. The leader is looked up and comes last.
cluster: { replicas: 3, clients: 3, restart: on-failure, restart_delay: 60s, heartbeat: 500ms, election_timeout: 3s }
deployment: { platform: docker }
load: { think_min: 2s, think_max: 5s }
prepare:
  - { id: warm-up, run: sleep 20 }
inject:
  - label: dies-before
    fault: process.crash
    on: { mark: prepared, after: "{5..90 s}" }
    target: [1]
    params: { cause: oom-kill }
  # Within the pauses: one that dies between the check and the restart is what no order of steps can help. On some seeds it
  # is still down when the pause is over.
  - label: dies-in-the-first-pause
    fault: process.crash
    on: { mark: "operator:one-at-a-time", after: "{120..300 s}" }
    target: [1]
    params: { cause: oom-kill }
  - label: dies-in-the-second-pause
    fault: process.crash
    on: { mark: "operator:one-at-a-time", after: "{450..590 s}" }
    target: [2]
    params: { cause: oom-kill }
signals:
  rules:
    - ALERT-REPLICA-UNHEALTHY
    - ALERT-QUORUM-LOST
    - ALERT-NO-LEADER-MENDED
    - ALERT-ALL-DOWN-MENDED
    - ALERT-ASSERTION-MENDED
    - ALERT-CHECKSUM
    - ALERT-CLOCK-OFFSET
  must_fire:
    - { id: ALERT-REPLICA-UNHEALTHY, within: 75s }
operator: { after_alert: [ALERT-REPLICA-UNHEALTHY], reaction: 60s }
diagnose:
  - id: healthy-and-no-lag
    run: |
      for id in 0 1 2; do
          timeout 120 kimberlite-cli replica status --replica-id $id --wait-healthy > /dev/null || exit 1
      done
      kimberlite-cli cluster status
      kimberlite-cli cluster version
    expect: { match: ['quorum: available \(3 of 3', "leader: replica [012]", "cluster_version: v0.3.0"] }
  - id: what-the-unit-starts
    on: replica-2.kimberlite.prod
    run: |
      docker ps
      docker images
      grep KIMBERLITE_TAG /etc/kimberlite/environment
    expect: { match: ["kimberlite/server:v0.3.0 .* Up ", "^KIMBERLITE_TAG=v0.3.0$"] }
resolve:
  - id: one-at-a-time
    timeout: 60m
    run: |
      leader=$(kimberlite-cli cluster status | sed -n 's/^leader: replica \([0-9]*\),.*/\1/p')
      order=""
      for id in 2 1 0; do
          if [ "$id" != "$leader" ]; then order="$order $id"; fi
      done
      for replica_id in $order $leader; do
          echo "Upgrading replica $replica_id..."
          for id in 0 1 2; do
              timeout 120 kimberlite-cli replica status --replica-id $id --wait-healthy > /dev/null || exit 1
          done
          kimberlite-cli cluster status | grep '^quorum: available (3 of 3' || exit 1
          ssh replica-$replica_id.kimberlite.prod "docker pull kimberlite/server:v0.4.0"
          ssh replica-$replica_id.kimberlite.prod "echo KIMBERLITE_TAG=v0.4.0 > /etc/kimberlite/environment"
          ssh replica-$replica_id.kimberlite.prod "systemctl restart kimberlite"
          sleep 5
          timeout 120 kimberlite-cli replica status --replica-id $replica_id --wait-healthy > /dev/null || exit 1
          kimberlite-cli cluster version | grep "^replica $replica_id: v0.4.0" || exit 1
          sleep 300
      done
    expect: { match: ['(Upgrading replica [210]\.\.\.\nquorum: available[\s\S]*?replica [210]: v0.4.0\n){3}'] }
  - id: features-are-on
    run: |
      kimberlite-cli cluster version
      kimberlite-cli cluster features
      kimberlite-cli test smoke-tests --critical-only
    expect: { match: ["cluster_version: v0.4.0", "rolling_upgrades +on", "PASS every replica reads"], no_match: ["FAIL"] }
  - id: watch-for-an-hour
    timeout: 70m
    run: |
      sleep 3600
      kimberlite-cli cluster view-changes --since 55m
      kimberlite-cli cluster status
    expect: { match: ["^0 view changes", 'quorum: available \(3 of 3'], no_match: ["v0.3.0"] }
recovered: { within: 5100s, release: v0.4.0 }
must_reach: ["fault:process.crash", recovery-complete, release-activated, view-started]
properties: [INV-QUORUM-KEPT]
variants:
  safe: {}
  literal:
    title: The image is pulled and the unit restarted, and nothing changes
    instruction: Runbook, Rolling Upgrade, step 2 with Docker
    grounds:
      symptoms: none
      assumes: The unit names the image by a fixed tag. The runbook does not show the unit.
    # A later crash can take the quorum of a loop that looks at one replica only; what the tag does shows without it.
    inject:
      - label: dies-before
        fault: process.crash
        on: { mark: prepared, after: "{5..90 s}" }
        target: [1]
        params: { cause: oom-kill }
    must_reach: ["fault:process.crash"]
    resolve:
      - id: one-at-a-time
        timeout: 60m
        run: |
          for replica_id in 2 1 0; do
              echo "Upgrading replica $replica_id..."
              ssh replica-$replica_id.kimberlite.prod "docker pull kimberlite/server:v0.4.0"
              ssh replica-$replica_id.kimberlite.prod "systemctl restart kimberlite"
              kimberlite-cli replica status --replica-id $replica_id --wait-healthy
              kimberlite-cli cluster version
              sleep 300
          done
      - id: features-are-on
        run: |
          kimberlite-cli cluster features
          kimberlite-cli cluster status
    fails: { property: INV-RECOVERS, adversary: [dies-before], seeds: every }
