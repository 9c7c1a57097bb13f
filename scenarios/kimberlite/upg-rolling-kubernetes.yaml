# yaml-language-server: $schema=../scenario.schema.json
id: upg-rolling-kubernetes
system: kimberlite
title: v0.3.0 to v0.4.0 on Kubernetes, one pod at a time, the leader last, each caught up before the next
severity: P3
covers: [upg-rolling-kubernetes]
why: >-
  The loop says "one at a time" and changes the image of the whole stateful set in its first pass (AMB-SET-IMAGE-ALL). From
  then on the controller decides: highest ordinal first, the next when the one above is ready, and ready means that the
  server runs (AMB-READINESS-NOT-HEALTH). Replica 2 has a slow disk and reads its journal for most of a minute; the
  controller takes the next pod after ten seconds, and the quorum is gone. Nobody notices, because the text asks for the
  roll-out in the default namespace, where there is none (AMB-ROLLOUT-NAMESPACE), and the loop goes on. The smallest
  correction: pods change only when they are deleted (OnDelete), one for each pass; each must be normal and caught up, within a
  limit, before the five minutes begin; and the leader is looked up and comes last, because replica 0, which died a moment ago, leads no
  longer (AMB-PRIMARY-LAST). The cluster's version stays v0.3.0 up to the last replica (AMB-CLUSTER-VERSION-MIN), so it is
  the replica's own version that is checked. The target of 4,500 s is the sum of the pauses; the roll-outs come on top.
cluster: { replicas: 3, clients: 3, restart: "no", journal_slots: 384, heartbeat: 500ms, election_timeout: 3s }
deployment: { platform: kubernetes }
disk: { bytes_per_ms: 125000 }
load: { think_min: 2s, think_max: 5s }
prepare:
  - { id: warm-up, run: sleep 20 }
inject:
  - label: slow-catch-up
    fault: disk.slow
    on: { mark: prepared, after: "{1..3 s}" }
    target: [2]
    for: "{110..140 s}"
    params: { factorPermille: "{1000000..1500000}" }
  - label: leader-moves
    fault: process.crash
    on: { mark: prepared, after: "{4..6 s}" }
    target: [0]
    params: { cause: exit }
signals:
  rules:
    - ALERT-REPLICA-UNHEALTHY
    - ALERT-QUORUM-LOST
    - ALERT-NO-LEADER-MENDED
    - ALERT-ASSERTION-MENDED
    - ALERT-CHECKSUM
    - ALERT-CLOCK-OFFSET
    - ALERT-DISK-P3
  must_fire: []
  # While replica 2 reads its journal.
  may_fire: [ALERT-REPLICA-UNHEALTHY]
operator: { start: 60s }
diagnose:
  - id: healthy-and-no-lag
    run: kimberlite-cli cluster status
    expect: { match: ['quorum: available \(3 of 3', "leader: replica [01]", "^0 +normal.*v0.3.0$", "^1 +normal.*v0.3.0$", "^2 +normal.*v0.3.0$"] }
  - id: present-version
    run: kimberlite-cli cluster version
    expect: { match: ["cluster_version: v0.3.0"] }
  - id: one-set-in-production
    run: |
      kubectl get statefulset -n production
      kubectl get pods -n production
      kubectl get pvc -n production
    expect: { match: ["kimberlite +3/3", "(data-kimberlite-[012] +Bound.*\\n){3}"] }
resolve:
  - id: pods-change-only-when-deleted
    run: |
      kubectl patch statefulset kimberlite -n production -p '{"spec":{"updateStrategy":{"type":"OnDelete","rollingUpdate":null}}}'
      kubectl set image statefulset/kimberlite kimberlite=kimberlite/server:v0.4.0 --namespace production
    expect: { match: ["image updated"] }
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
          kubectl delete pod kimberlite-$replica_id -n production
          sleep 10
          timeout 600 kimberlite-cli replica status --replica-id $replica_id --wait-healthy || exit 1
          kimberlite-cli cluster version | grep "^replica $replica_id: v0.4.0" || exit 1
          sleep 300
          kimberlite-cli cluster status | grep '^quorum: available (3 of 3' || exit 1
          kimberlite-cli cluster view-changes --since 4m
      done
    expect: { match: ['(Upgrading replica [012][\s\S]*){3}'], no_match: ["not found"] }
  - id: features-are-on
    run: |
      kimberlite-cli cluster version
      kimberlite-cli cluster features
    expect: { match: ["cluster_version: v0.4.0", "activated: v0.4.0", "rolling_upgrades +on"] }
  - id: validate
    run: |
      kimberlite-cli cluster status
      kimberlite-cli test smoke-tests --critical-only
    expect: { match: ['quorum: available \(3 of 3', "PASS a probe write commits", "PASS every replica reads the probe back"], no_match: ["FAIL", "v0.3.0"] }
  - id: watch-for-an-hour
    timeout: 70m
    run: |
      sleep 3600
      kimberlite-cli cluster view-changes --since 55m
      kimberlite-cli cluster status
    expect: { match: ["^0 view changes", 'quorum: available \(3 of 3'] }
recovered: { within: 5100s, release: v0.4.0 }
must_reach: ["fault:disk.slow", "fault:process.crash", release-activated, recovery-complete, view-started]
properties: [INV-QUORUM-KEPT]
variants:
  safe:
    guards_off: [ready-when-normal]
  literal:
    title: The image of the whole set is changed in the first pass of the loop
    instruction: Runbook, Rolling Upgrade, step 2 with Kubernetes
    grounds:
      symptoms: all replicas are healthy and run v0.3.0
      checks: [{step: healthy-and-no-lag}, {step: present-version}]
      printed: |
        kimberlite-cli cluster status
        kimberlite-cli cluster version
        for replica_id in 2 1 0; do
            echo "Upgrading replica $replica_id..."
            kubectl set image statefulset/kimberlite \
                kimberlite=kimberlite/server:v0.4.0 \
                --namespace production
            kubectl rollout status statefulset/kimberlite
            kimberlite-cli replica status --replica-id $replica_id --wait-healthy
            kimberlite-cli cluster version
            sleep 300
        done
      observers: [look-during-the-first-pause, only-replica-2-was-upgraded]
      cites:
        - >-
          Kubernetes, StatefulSets, Update strategies
          (https://kubernetes.io/docs/concepts/workloads/controllers/statefulset/#update-strategies). After a change of the
          template, the default strategy replaces every pod, each as soon as the one before is ready.
      happens: >-
        kubectl set image changes the whole StatefulSet, so the first pass of the loop upgrades all three replicas. The five
        minutes of observation between replicas never happen.
      correction: |
        # In the loop, before kubectl set image:
        kubectl patch statefulset kimberlite -n production \
          -p '{"spec":{"updateStrategy":{"rollingUpdate":{"partition":'$replica_id'}}}}'
    # The cluster is healthy throughout. The only fault is a light load.
    inject:
      - { label: traffic, fault: load.write, on: { mark: prepared }, target: all client, params: { thinkUs: 3s } }
    must_reach: ["fault:load.write"]
    diagnose:
      - id: healthy-and-no-lag
        run: kimberlite-cli cluster status
        expect: { match: ['quorum: available \(3 of 3', "^0 +normal.*v0.3.0$", "^1 +normal.*v0.3.0$", "^2 +normal.*v0.3.0$"] }
      - id: present-version
        run: kimberlite-cli cluster version
        expect: { match: ["cluster_version: v0.3.0"] }
    resolve:
      - id: look-during-the-first-pause
        run: (sleep 150; kimberlite-cli cluster version > /tmp/during-the-first-pause) &
      - id: one-at-a-time
        timeout: 60m
        run: |
          for replica_id in 2 1 0; do
              echo "Upgrading replica $replica_id..."
              kubectl set image statefulset/kimberlite \
                  kimberlite=kimberlite/server:v0.4.0 \
                  --namespace production
              kubectl rollout status statefulset/kimberlite
              kimberlite-cli replica status --replica-id $replica_id --wait-healthy
              kimberlite-cli cluster version
              sleep 300
          done
      - id: only-replica-2-was-upgraded
        run: cat /tmp/during-the-first-pause
        expect: { match: ["^replica 2: v0.4.0", "^replica 1: v0.3.0", "^replica 0: v0.3.0"] }
    fails: { property: INV-STEP-AS-EXPECTED, adversary: [], seeds: every }
