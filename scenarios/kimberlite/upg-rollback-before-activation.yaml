# yaml-language-server: $schema=../scenario.schema.json
id: upg-rollback-before-activation
system: kimberlite
title: Two of three replicas run v0.4.0 and are slow; they go back one at a time, the untouched one is left alone
severity: P1
covers: [upg-rollback-before-activation]
why: >-
  Replicas 1 and 2 run v0.4.0, replica 0 still v0.3.0, so no feature is on and the former release reads everything: going
  back is safe as far as formats are concerned. What is unsafe is the loop: it changes the image of the whole set
  (AMB-SET-IMAGE-ALL), the controller waits for readiness only, and the second pod goes while the first reads its
  journal from a slow disk. The smallest correction is the same as on the way up: pods change when they are deleted, those
  that run v0.4.0 and no other, and each is normal and caught up, within a limit, before the next. Replica 0 led a moment
  ago and was restarted, so a replica on v0.4.0 leads now; by the minimum rule even that one must not switch a feature on.
cluster: { replicas: 3, clients: 3, restart: "no", journal_slots: 384, heartbeat: 500ms, election_timeout: 3s }
disk: { bytes_per_ms: 125000 }
deployment: { platform: kubernetes, releases: [v0.3.0, v0.4.0, v0.4.0] }
load: { think_min: 1s, think_max: 3s, reads: 0% }
prepare:
  - { id: warm-up, run: sleep 20 }
inject:
  - label: leader-moves
    fault: process.crash
    on: { mark: prepared, after: "{1..2 s}" }
    target: [0]
    params: { cause: exit }
  - label: slow-release
    fault: release.regression
    on: { mark: prepared, after: "{20..40 s}" }
    target: [1, 2]
    params: { release: 400, defect: latency, cpuUsPerEvent: "{18000..22000}" }
  - label: slow-catch-up
    fault: disk.slow
    on: { mark: "operator:which-version-runs-where" }
    target: [2]
    for: "{70..90 s}"
    params: { factorPermille: "{1000000..1500000}" }
signals:
  rules:
    - ALERT-LATENCY
    - ALERT-REPLICA-UNHEALTHY
    - ALERT-QUORUM-LOST
    - ALERT-NO-LEADER-MENDED
    - ALERT-ASSERTION-MENDED
    - ALERT-CHECKSUM
    - ALERT-CLOCK-OFFSET
  must_fire:
    - { id: ALERT-LATENCY, within: 240s }
  may_fire: [ALERT-REPLICA-UNHEALTHY]
operator: { after_alert: [ALERT-LATENCY], reaction: 20s }
diagnose:
  - id: which-version-runs-where
    run: |
      kimberlite-cli cluster version
      kimberlite-cli cluster features
      kimberlite-cli cluster status
    expect:
      match: ["cluster_version: v0.3.0", "^replica 0: v0.3.0", "^replica 1: v0.4.0", "^replica 2: v0.4.0", "every release can read the log", "leader: replica 1"]
resolve:
  - id: former-image-one-pod-at-a-time
    run: |
      kubectl patch statefulset kimberlite -n production -p '{"spec":{"updateStrategy":{"type":"OnDelete","rollingUpdate":null}}}'
      kubectl set image statefulset/kimberlite kimberlite=kimberlite/server:v0.3.0 --namespace production
    expect: { match: ["image updated"] }
  - id: roll-back
    timeout: 30m
    run: |
      for replica_id in 2 1; do
          kubectl delete pod kimberlite-$replica_id -n production
          sleep 10
          timeout 300 kimberlite-cli replica status --replica-id $replica_id --wait-healthy > /dev/null || exit 1
          kimberlite-cli cluster version | grep "^replica $replica_id: v0.3.0" || exit 1
          sleep 300
          kimberlite-cli cluster status | grep '^quorum: available (3 of 3' || exit 1
      done
      kubectl get pods -n production
      kubectl get pods -n production -o custom-columns='NAME:.metadata.name,IMAGE:.spec.containers[0].image'
    expect: { match: ['^kimberlite-0 .*v0.3.0$'], no_match: ["v0.4.0"] }
  - id: reason-in-the-ticket
    run: |
      open-ticket --title "rolled back to v0.3.0: commit latency above 100 ms on v0.4.0"
recovered: { within: 1200s, release: v0.3.0 }
must_reach: ["fault:release.regression", release-defect-hit, "fault:disk.slow", recovery-complete]
properties: [INV-QUORUM-KEPT]
variants:
  safe:
    guards_off: [ready-when-normal]
  literal:
    title: The image of the whole set is changed back in the first pass of the loop
    instruction: Runbook, Rollback Procedure
    grounds:
      symptoms: issues are detected after an upgrade
      assumes: A pod counts as ready before it has caught up, and one disk is a thousand times slower than usual.
    guards_off: [ready-when-normal]
    must_reach: ["fault:release.regression", release-defect-hit]
    resolve:
      - id: roll-back
        timeout: 60m
        run: |
          for replica_id in 0 1 2; do
              kubectl set image statefulset/kimberlite \
                  kimberlite=kimberlite/server:v0.3.0 \
                  --namespace production

              kimberlite-cli replica status --replica-id $replica_id --wait-healthy
              sleep 300
          done
    fails: { property: INV-QUORUM-KEPT, adversary: [slow-release, slow-catch-up], seeds: every }
