# yaml-language-server: $schema=../scenario.schema.json
id: scn1-a-kubernetes
system: kimberlite
title: A replica's server hangs; its pod is deleted and made again on the same volume
severity: P2
covers: [scn1-a-kubernetes]
why: >-
  A container that dies is started again by the kubelet within seconds, in its pod and on the pod's volumes. What needs a
  hand is one that hangs: it is not ready any more, and nothing ends it. Deleting the pod ends it after the grace period
  of 30 s, and the controller makes another of the same name. Whether that one is the same replica depends on what the pod's
  data lay on, which the text does not ask (AMB-K8S-PVC). With a volume claim the replica reads back what it promised:
  here some operations count because of its disk and that of the primary alone, and the primary's node goes away in the
  very moment of the deletion. With data in the pod itself the successor is empty, and on a product that lets it vote as
  if it had promised nothing (AMB-AMNESIA) it helps to elect a log without those operations. The smallest correction is
  one look at the claims before the deletion, and a limit for the watch, which never ends by itself (AMB-NO-TIMEOUT-WATCH).
# No checkpoint is due before the hang: what the replica promised stands in its journal alone.
cluster: { replicas: 3, clients: 3, restart: "no", checkpoint_ops: 192 }
deployment: { platform: kubernetes }
load: { think_min: 250ms, think_max: 600ms }
prepare:
  - { id: warm-up, run: sleep 10 }
inject:
  - label: cut-off
    fault: net.partition
    on: { mark: prepared, after: "{1..5 s}" }
    target: [1]
    until: { mark: "operator:delete-the-pod", after: "{0..2000 ms}" }
    params: { shape: isolate-one }
  - label: hangs
    fault: process.pause
    on: { mark: "fault:net.partition", after: "{1000..3000 ms}" }
    target: [2]
    for: 30m
  - label: primary-node-lost
    fault: host.down
    on: { mark: "operator:delete-the-pod" }
    target: [0]
    until: { mark: view-started, after: "{2..10 s}" }
    params: { bootUs: "{5000..20000 ms}" }
signals:
  rules:
    - ALERT-REPLICA-UNHEALTHY
    - ALERT-QUORUM-LOST
    - ALERT-ASSERTION-MENDED
    - ALERT-CHECKSUM
    - ALERT-CLOCK-OFFSET
  must_fire:
    - { id: ALERT-REPLICA-UNHEALTHY, within: 75s }
  # With replica 1 cut off as well the quorum is gone until replica 2 is back.
  may_fire: [ALERT-QUORUM-LOST]
operator: { after_alert: [ALERT-REPLICA-UNHEALTHY], reaction: 20s }
diagnose:
  - id: status
    run: kimberlite-cli replica status --replica-id 2
    expect: { match: ['"status": *"unreachable"'] }
  - id: the-pod-hangs
    run: |
      kubectl get pods -n production
      kubectl logs kimberlite-2 -n production --tail 50
    expect: { match: ['^kimberlite-2 +0/1 +Running +0 '], no_match: ["assertion failed", "panic", "CrashLoopBackOff"] }
  - id: data-outlives-the-pod
    run: kubectl get pvc -n production
    expect: { match: ["data-kimberlite-2 +Bound"] }
resolve:
  - id: delete-the-pod
    run: kubectl delete pod kimberlite-2 -n production
    expect: { match: ['pod "kimberlite-2" deleted'] }
  # The text's watch has no end of its own, and the literal variant's has none: it gets one (AMB-NO-TIMEOUT-WATCH).
  - id: watch
    run: timeout 90 kimberlite-cli replica status --replica-id 2 --watch || test $? = 124
    expect: { match: ['"recovering"[^]*"normal"(?![^]*"status")'] }
  # Normal is not yet caught up: the text stops before that.
  - id: caught-up
    run: |
      timeout 30 kimberlite-cli replica status --replica-id 2 --wait-healthy
      kimberlite-cli cluster status
    expect: { match: ['"status": *"normal"', 'quorum: available \(3 of 3'] }
    not_load_bearing: looks only
recovered: { within: 180s }
must_reach: ["fault:process.pause", "fault:net.partition", "fault:host.down", recovery-complete, view-started]
variants:
  safe:
    title: A replica's server hangs; its pod is deleted and made again on the claim that was looked at first
  literal:
    title: The pod's data lies in the pod, nobody looks, and the product lets the empty successor vote
    instruction: Runbook, Scenario 1, option A
    grounds:
      symptoms: fewer than three replicas are healthy
      assumes: The pods keep their data on no volume, and an emptied replica votes at once.
    deployment: { platform: kubernetes, volume: ephemeral }
    guards_off: [lost-journal-loses-vote]
    diagnose:
      - id: status
        run: kimberlite-cli replica status --replica-id 2
        expect: { match: ['"status": *"unreachable"'] }
    must_reach: ["fault:process.pause", "fault:net.partition", superblock-lost]
    # As printed: nobody ends the watch but the limit of the rehearsal.
    resolve:
      - id: delete-the-pod
        run: kubectl delete pod kimberlite-2 -n production
      - id: watch
        run: kimberlite-cli replica status --replica-id 2 --watch
        timeout: 5m
        expect: { code: 124, match: ['"status"'] }
    fails: { property: INV-DURABLE-ACK, adversary: [cut-off, hangs, primary-node-lost], seeds: every }
