# yaml-language-server: $schema=../scenario.schema.json
id: node-pressure-eviction
system: aitbc
title: A neighbour takes the memory of a node and pods are evicted; stop the neighbour
severity: P0
covers: [node-pressure-eviction]
why: >-
  The hog has the higher priority, so the kubelet evicts everybody else. More coordinators free nothing.
cluster: {replicas: 3, clients: 2}
load: {think_min: 3s, think_max: 7s}
inject:
  - label: hog
    fault: pod.hoards-memory
    on: {mark: ack, nth: 6, after: '{0..3000 ms}'}
    target: all reporting
signals:
  rules: [PlaybookMemoryCritical, PlaybookServiceDown, PlaybookErrorRateCritical]
  must_fire:
    - {id: PlaybookMemoryCritical, within: 3m}
  may_fire: [PlaybookServiceDown, PlaybookErrorRateCritical]
operator: {after_alert: [PlaybookMemoryCritical], reaction: 20s}
diagnose:
  - id: tell
    run: |
      escalate --to on-call
      set-status-page Investigating
      post-update --channel war-room 'SRE team, engineering manager and CTO are invited'
  - id: nodes
    run: kubectl top nodes
    expect: {match: [' 9\d%']}
  - id: events
    run: until kubectl get events -n default | grep Evicted; do sleep 10; done
  - id: hog
    run: kubectl top pods -n default
    expect: {match: ['reporting\S+ +50m +\d{5}Mi']}
  - id: verify-resources-before
    run: kubectl top nodes --no-headers | awk '{ print } $5 + 0 > 80 { full = 1 } END { exit full || NR == 0 }'
    expect: {code: 1}
resolve:
  - id: stop-neighbour
    run: |
      kubectl scale deployment/reporting --replicas=0 -n default
      kubectl rollout status deployment/reporting -n default --timeout=100s
  - id: evicted-return
    run: |
      kubectl delete pods -n default --field-selector status.phase=Failed
      kubectl wait --for=condition=Ready pods --all -n default
      sleep 25
  - id: verify-resources
    run: kubectl top nodes --no-headers | awk '{ print } $5 + 0 > 80 { full = 1 } END { exit full || NR == 0 }'
  - id: close
    run: |
      set-status-page Resolved
      post-incident-checklist
    expect: {match: ['\[x\] Service restored']}
gates:
  - {id: level-1, act: escalate, about: on-call, within: 5m}
  - {id: status-page, act: set-status-page, within: 5m}
  - {id: war-room, act: post-update, about: war-room, within: 5m}
  - {id: level-2, act: escalate, about: secondary, within: 15m, while_open: true}
  - {id: e-mail, act: post-update, about: e-mail, within: 15m, while_open: true}
  - {id: level-3, act: escalate, about: manager, within: 30m, while_open: true}
  - {id: twitter, act: post-update, about: twitter, within: 30m, while_open: true}
  - {id: level-4, act: escalate, about: CTO, within: 1h, while_open: true}
recovered: {within: 5m}
must_reach: ['alert:PlaybookMemoryCritical', pod-evicted]
variants:
  safe:
    follows: correction
    in:
      as_built: {fails: [INV-REDIS-CLASS, INV-JOB-ONCE], because: amb-redis-restart-loss or amb-claim-race}
