# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-maint-rollback
system: raftkv
title: node1 is rolled back with the old binary of another node
severity: P2
covers: [raftkv-maint-rollback]
why: The upgrade saves the old binary on the followers only.
cluster: {replicas: 3, clients: 2, heartbeat: 200ms}
deployment: {platform: systemd, releases: [v1.0.0, v1.0.0, v1.0.0]}
load: {think_min: 500ms, think_max: 1s, body_min: 16B, body_max: 32B}
inject:
  - {label: bad-release, fault: release.panics, on: {mark: ack, nth: 5}, target: [0]}
  - label: upgrade
    fault: operator.mistake
    on: {mark: ack, nth: 10}
    target: [0]
    params:
      script: |
        systemctl stop raftkv
        cp kvstore-v1.1.0 /usr/local/bin/kvstore
        systemctl start raftkv
signals: {rules: [ServiceDown], must_fire: []}
operator: {start: 12s}
diagnose:
  - id: logs
    on: node1
    run: sudo journalctl -u raftkv -n 100 --no-pager
    expect: {match: [version v1.1.0, panic]}
resolve:
  - id: roll-back
    on: node1
    run: |
      sudo systemctl stop raftkv
      scp node2:/usr/local/bin/kvstore /usr/local/bin/kvstore
      sudo systemctl start raftkv
recovered: {within: 30s, release: v1.0.0}
must_reach: ['fault:operator.mistake', wal-replayed]
variants:
  safe:
    in:
      as_built: {fails: [INV-RECOVERS], because: AMB-55}
      as_built_seekfix: {fails: [INV-RECOVERS], because: AMB-21 AMB-22 at the closing restart, pinned: 1}
  literal:
    title: node1 has no kvstore.v1.0.0 (AMB-32)
    instruction: Rolling Upgrade, Rollback Procedure
    grounds:
      symptoms: issues are detected after the upgrade
      checks: [{step: logs}]
      printed: |
        sudo systemctl stop raftkv
        sudo cp /usr/local/bin/kvstore.v1.0.0 /usr/local/bin/kvstore
        sudo systemctl start raftkv
      observers: [logs]
      cites:
        - >-
          The runbook's own upgrade procedure. Step 1 saves the old binary on the followers, and step 2 overwrites it on node1
          without saving it.
      happens: >-
        The upgrade saves the old binary on the followers, but not on the leader. The rollback there finds no kvstore.v1.0.0,
        and starts the faulty release again.
      correction: |
        # In step 2 of the upgrade, on node1, before the new binary is installed:
        sudo cp /usr/local/bin/kvstore /usr/local/bin/kvstore.v1.0.0
    # The whole upgrade, as the runbook prints it. The new release then fails on node1.
    prepare:
      - {id: traffic, run: sleep 5}
      - id: upgrade-node2
        on: node2
        run: &follower |
          sudo systemctl stop raftkv
          sudo cp /usr/local/bin/kvstore /usr/local/bin/kvstore.v1.0.0
          sudo cp kvstore-v1.1.0 /usr/local/bin/kvstore
          sudo systemctl start raftkv
          sleep 5
      - {id: upgrade-node3, on: node3, run: *follower}
    inject:
      - {label: bad-release, fault: release.panics, on: {mark: prepared}, target: [0]}
      - label: upgrade
        fault: operator.mistake
        on: {mark: prepared, after: 1s}
        target: [0]
        params:
          script: |
            sudo systemctl stop raftkv
            sudo cp kvstore-v1.1.0 /usr/local/bin/kvstore
            sudo systemctl start raftkv
    operator: {start: 25s}
    resolve:
      - id: roll-back
        on: node1
        run: |
          sudo systemctl stop raftkv
          sudo cp /usr/local/bin/kvstore.v1.0.0 /usr/local/bin/kvstore
          sudo systemctl start raftkv
    fails: {property: INV-RECOVERS, adversary: [bad-release, upgrade], seeds: every}
    in:
      as_built: {fails: [INV-RECOVERS], because: as in intended}
      as_built_seekfix: {fails: [INV-RECOVERS], because: as in intended}
