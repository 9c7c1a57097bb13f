# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-maint-journal-manual-cleanup
system: raftkv
title: The journal is vacuumed after its errors have been exported
severity: P4
covers: [raftkv-maint-journal-manual-cleanup]
why: >-
  --vacuum-size removes the oldest files, and with them the beginning of an open incident. A line stands for 16 MiB.
cluster: {replicas: 1, clients: 1}
settings: {lineBytes: 16MiB, snapshotEvery: 1, snapshotCopyUs: 0, keyCount: 3}
load: {think_min: 2s, think_max: 3s, body_min: 16B, body_max: 32B, reads: 0%}
inject:
  - label: burst
    fault: load.write
    on: {mark: ack, nth: 1}
    target: all client
    params: {thinkUs: 20ms}
    until: {mark: ack, nth: 35}
  - {label: io-errors, fault: disk.write-error, on: {mark: ack, nth: 1}, target: [0], params: {zone: snapshots, count: 1}}
signals: {rules: [ServiceDown], must_fire: []}
operator: {start: 12s}
diagnose:
  - id: usage
    on: node1
    run: sudo journalctl --disk-usage
    expect: {match: ['\dG']}
resolve:
  - id: export
    on: node1
    run: journalctl -p err > /backup/incident.log
  - id: vacuum
    on: node1
    run: |
      sudo journalctl --vacuum-time=7d
      sudo journalctl --vacuum-size=500M
  - id: smaller
    on: node1
    run: journalctl --disk-usage
    expect: {match: [' [1-4]\d\d\.\dM']}
recovered: {within: 1m}
must_reach: ['fault:disk.write-error', store-snapshot-failed]
properties: [INV-EVIDENCE]
heals_alone: nothing is broken; the last step measures whether the change has had its effect
variants:
  safe:
    in:
      as_built: passes
      as_built_seekfix: passes
  literal:
    title: The first error of the incident is vacuumed away (AMB-70)
    instruction: Log Rotation, Manual Cleanup
    grounds:
      symptoms: none
      purpose: The step deletes the oldest lines of the journal, and the lost line is one of them.
    resolve:
      - id: vacuum
        on: node1
        run: |
          sudo journalctl --vacuum-time=7d
          sudo journalctl --vacuum-size=500M
      - id: smaller
        on: node1
        run: journalctl --disk-usage
        expect: {match: [' [1-4]\d\d\.\dM']}
    fails: {property: INV-EVIDENCE, adversary: [io-errors], seeds: every}
    in:
      as_built: {fails: [INV-EVIDENCE], because: as in intended}
      as_built_seekfix: {fails: [INV-EVIDENCE], because: as in intended}
