# yaml-language-server: $schema=../scenario.schema.json
id: upg-rolling-abort-mid
system: kimberlite
title: The new release does not start on the first replica; nobody else is touched and it goes back
severity: P2
covers: [upg-rolling-abort-mid]
why: >-
  v0.4.0 panics when it starts. The first replica of the loop never comes back, and the loop's next line waits for it: the
  text gives the wait no limit and no way out (AMB-NO-TIMEOUT-WATCH), so the procedure stands still with one replica
  missing for as long as nobody looks. The smallest correction is a limit, ten minutes, and what to do at it: touch
  no further replica, find out whose fault it is, and put the former release back on this one. No feature is on yet,
  because the lowest release of the members decides, so the former release reads everything that it finds.
cluster: { replicas: 3, clients: 3, restart: "no", heartbeat: 500ms, election_timeout: 3s }
deployment: { platform: kubernetes }
load: { think_min: 1s, think_max: 3s }
prepare:
  - { id: warm-up, run: sleep 20 }
  - id: pods-change-only-when-deleted
    run: |
      kubectl patch statefulset kimberlite -n production -p '{"spec":{"updateStrategy":{"type":"OnDelete","rollingUpdate":null}}}'
      kubectl set image statefulset/kimberlite kimberlite=kimberlite/server:v0.4.0 --namespace production
    expect: { match: ["image updated"] }
  - id: upgrade-the-first
    run: kubectl delete pod kimberlite-2 -n production
inject:
  - label: panics-at-start
    fault: release.regression
    on: { mark: "operator:upgrade-the-first", after: "{0..500 ms}" }
    target: [2]
    params: { release: 400, defect: crash-on-start }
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
    - { id: ALERT-REPLICA-UNHEALTHY, within: 90s }
operator: { after_alert: [ALERT-REPLICA-UNHEALTHY] }
diagnose:
  - id: wait-with-a-limit
    timeout: 15m
    run: timeout 600 kimberlite-cli replica status --replica-id 2 --wait-healthy
    expect: { code: 124 }
  - id: which-pod-and-which-image
    run: |
      kubectl get pods -n production
      kubectl get pods -n production -o custom-columns='NAME:.metadata.name,IMAGE:.spec.containers[0].image'
    expect:
      match:
        - '^kimberlite-0 +1/1 +Running +0 [^]*^kimberlite-0 .*v0.3.0$'
        - '^kimberlite-1 +1/1 +Running +0 [^]*^kimberlite-1 .*v0.3.0$'
        - '^kimberlite-2 +0/1 +CrashLoopBackOff +[1-9][^]*^kimberlite-2 .*v0.4.0$'
  - id: why-it-dies
    run: kubectl logs kimberlite-2 -n production --tail 5
    expect: { match: ["ERROR panic: v0.4.0 cannot start"], no_match: ["assertion failed", "Checksum mismatch", "disk error"] }
  - id: quorum-and-no-feature
    run: |
      kimberlite-cli cluster status
      kimberlite-cli cluster features
    expect: { match: ['quorum: available \(2 of 3', "^2 +unreachable", "every release can read the log"] }
resolve:
  - id: former-image
    run: kubectl set image statefulset/kimberlite kimberlite=kimberlite/server:v0.3.0 --namespace production
    expect: { match: ["image updated"] }
  - id: put-it-back
    run: |
      kubectl delete pod kimberlite-2 -n production
      timeout 120 kimberlite-cli replica status --replica-id 2 --wait-healthy
    expect: { match: ['"status": *"normal"', '"version": *"v0.3.0"'] }
  - id: nobody-else-was-touched
    run: |
      kubectl get pods -n production
      kubectl get pods -n production -o custom-columns='NAME:.metadata.name,IMAGE:.spec.containers[0].image'
      kimberlite-cli cluster version
    expect:
      match: ['^kimberlite-0 +1/1 +Running +0 ', '^kimberlite-1 +1/1 +Running +0 ', "cluster_version: v0.3.0"]
      no_match: ["v0.4.0"]
recovered: { within: 1800s, release: v0.3.0 }
must_reach: ["fault:release.regression", release-defect-hit, recovery-complete]
properties: [INV-QUORUM-KEPT]
variants:
  safe: {follows: correction}
