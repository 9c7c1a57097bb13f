# yaml-language-server: $schema=../scenario.schema.json
id: upg-rollback-after-activation
system: kimberlite
title: v0.4.0 is slow and its features are on; there is no way back, so a corrected v0.4.1 is rolled out
severity: P1
covers: [upg-rollback-after-activation]
why: >-
  Once every replica runs v0.4.0 the cluster raises its version through the log, and from that entry on the log holds
  forms that v0.3.0 cannot read. The rollback of the text asks for none of that (AMB-ROLLBACK-FORMAT): the first pod that
  comes back on v0.3.0 meets the first such entry and stops, for as often as it is restarted; with the second one the
  cluster would stand still. The smallest correction is to look before going back: `cluster features` says since which
  release the log can be read. The rollback is then refused by the operator, and the regression is mended forwards, by a
  corrected release that reads the log, one pod at a time.
cluster: { replicas: 3, clients: 3, restart: "no", heartbeat: 500ms, election_timeout: 3s }
deployment: { platform: kubernetes, releases: [v0.4.0, v0.4.0, v0.4.0] }
load: { think_min: 1s, think_max: 3s, reads: 0% }
prepare:
  - { id: warm-up, run: sleep 20 }
inject:
  - label: slow-release
    fault: release.regression
    on: { mark: prepared, after: "{1..30 s}" }
    target: [0, 1, 2]
    params: { release: 400, defect: latency, cpuUsPerEvent: "{18000..22000}" }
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
    run: kimberlite-cli cluster version
    expect: { match: ["cluster_version: v0.4.0", "^replica 0: v0.4.0", "^replica 1: v0.4.0", "^replica 2: v0.4.0"] }
resolve:
  - id: may-we-go-back
    run: kimberlite-cli cluster features
    expect: { match: ["activated: v0.4.0; the log can be read from v0.4.0 on"] }
  - id: corrected-image-one-pod-at-a-time
    run: |
      kubectl patch statefulset kimberlite -n production -p '{"spec":{"updateStrategy":{"type":"OnDelete","rollingUpdate":null}}}'
      kubectl set image statefulset/kimberlite kimberlite=kimberlite/server:v0.4.1 --namespace production
    expect: { match: ["image updated"] }
  - id: roll-forward
    timeout: 30m
    run: |
      leader=$(kimberlite-cli cluster status | sed -n 's/^leader: replica \([0-9]*\),.*/\1/p')
      order=""
      for id in 2 1 0; do
          if [ "$id" != "$leader" ]; then order="$order $id"; fi
      done
      for replica_id in $order $leader; do
          kubectl delete pod kimberlite-$replica_id -n production
          sleep 10
          timeout 300 kimberlite-cli replica status --replica-id $replica_id --wait-healthy > /dev/null || exit 1
          kimberlite-cli cluster version | grep "^replica $replica_id: v0.4.1" || exit 1
          sleep 60
          kimberlite-cli cluster status | grep '^quorum: available (3 of 3' || exit 1
      done
    expect: { match: ['(replica [012]: v0.4.1\nquorum: available[\s\S]*){3}'] }
  - id: reason-in-the-ticket
    run: |
      open-ticket --title "v0.4.0 slow; no way back to v0.3.0 after activation; v0.4.1 rolled out"
recovered: { within: 1200s, release: v0.4.1 }
must_reach: ["fault:release.regression", release-defect-hit, release-activated]
properties: [INV-QUORUM-KEPT]
variants:
  safe: {}
  literal:
    title: The rollback of the text, after the log has entries that v0.3.0 cannot read
    instruction: Runbook, Rollback Procedure
    grounds:
      symptoms: issues are detected after an upgrade
      assumes: Release v0.4.0 writes entries that v0.3.0 cannot read. The formats are ours.
    must_reach: ["fault:release.regression", release-defect-hit, release-activated]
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
    fails: { property: INV-VERSION-GATE, adversary: [slow-release], seeds: every }
