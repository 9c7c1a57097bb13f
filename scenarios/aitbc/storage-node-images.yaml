# yaml-language-server: $schema=../scenario.schema.json
id: storage-node-images
system: aitbc
title: Old images fill a node; prune those older than a week
severity: P1
covers: [storage-node-images]
why: >-
  A prune of everything also takes the image that a rollback needs, and the stopped container whose log tells why it
  crashed.
cluster: {replicas: 3, clients: 2}
load: {think_min: 3s, think_max: 7s}
inject:
  - label: images
    fault: node.old-images
    on: {mark: ack, nth: 6, after: '{0..3000 ms}'}
    target: [11]
signals:
  rules: [PlaybookDiskCritical]
  must_fire:
    - {id: PlaybookDiskCritical, within: 2m}
operator: {after_alert: [PlaybookDiskCritical], reaction: 20s}
diagnose:
  - id: tell
    run: |
      escalate --to on-call
      set-status-page Investigating
  - id: own-disk
    run: df -h
    expect: {match: ['30% /$']}
  - id: usage
    on: node-0
    run: du -sh /var/lib/docker/*
    expect: {match: ['6\dG\s+/var/lib/docker/overlay2']}
  - id: verify-storage-before
    run: ssh node-0 df -h / | awk 'NR == 2 { print; exit ($5 + 0 > 80) }'
    expect: {code: 1}
resolve:
  - id: prune-old
    on: node-0
    run: docker image prune -a -f --filter until=168h
    expect: {match: ['v1\.3\.0'], no_match: ['v1\.4\.1']}
  - id: verify-storage
    run: ssh node-0 df -h / | awk 'NR == 2 { print; exit ($5 + 0 > 80) }'
  - id: close
    run: |
      set-status-page Resolved
      post-incident-checklist
    expect: {match: ['\[x\] Service restored']}
gates:
  - {id: level-1, act: escalate, about: on-call, within: 5m}
  - {id: status-page, act: set-status-page, within: 5m}
  - {id: level-2, act: escalate, about: secondary, within: 15m, while_open: true}
  - {id: e-mail, act: post-update, about: e-mail, within: 15m, while_open: true}
  - {id: level-3, act: escalate, about: manager, within: 30m, while_open: true}
recovered: {within: 10m}
must_reach: ['alert:PlaybookDiskCritical']
variants:
  safe:
    in:
      as_built: {fails: [INV-REDIS-CLASS, INV-JOB-ONCE], because: amb-redis-restart-loss at the closing restart or amb-claim-race}
  literal:
    title: Prune everything
    instruction: Storage Issues, recovery action 2 (Force Cleanup)
    grounds:
      symptoms: disk space warnings or failed writes
      purpose: The step removes stopped containers and unused images, and those are what is lost.
    resolve:
      - id: prune
        on: node-0
        run: docker system prune -a -f
    fails: {property: INV-EVIDENCE, adversary: [images], seeds: every}
    in:
      as_built: {fails: [INV-EVIDENCE, INV-JOB-ONCE], because: as in intended or amb-claim-race}
