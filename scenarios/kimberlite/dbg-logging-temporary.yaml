# yaml-language-server: $schema=../scenario.schema.json
id: dbg-logging-temporary
system: kimberlite
title: An exported variable does not reach the service; the manager's environment does
severity: P3
covers: [dbg-logging-temporary]
why: >-
  A backup was killed and its supervisor has brought it back; people want to see more of it for a while. The text exports
  RUST_LOG in a shell and restarts the unit. The unit is no child of that shell, so the server starts without the
  variable: a restart, and no debug line for it (AMB-RUST-LOG). The literal variant does this and finds none. The
  smallest correction that is as temporary as the text wants gives the variable to the service manager
  (systemctl set-environment), restarts a backup and not the leader, with all nodes up, and takes the variable back.
cluster: {replicas: 3, clients: 3, naming: node, restart: on-failure, restart_delay: 60s}
load: {think_min: 500ms, think_max: 1500ms}
prepare:
  - {id: warm-up, run: sleep 20}
inject:
  - label: killed
    fault: process.crash
    on: {mark: prepared, after: '{1..10 s}'}
    target: [1]
    params: {cause: oom-kill}
signals:
  rules: [ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-NO-LEADER-MENDED, ALERT-CHECKSUM, ALERT-DISK-P3, ALERT-CLOCK-OFFSET, ALERT-ALL-DOWN-MENDED, ALERT-ASSERTION-MENDED]
  must_fire:
    - {id: ALERT-REPLICA-UNHEALTHY, within: 75s}
operator: {after_alert: [ALERT-REPLICA-UNHEALTHY], reaction: 60s}
diagnose:
  - id: everybody-is-up
    run: kimberlite-cli cluster status
    expect: {match: ['quorum: available \(3 of 3', 'leader: replica 1']}
  - id: no-debug-lines-yet
    on: node2
    run: journalctl -u kimberlite -n 200 --no-pager
    expect: {match: ['replica 1 starts, incarnation 2'], no_match: [DEBUG]}
resolve:
  - id: restart-with-debug
    on: node2
    run: |
      systemctl set-environment RUST_LOG=kimberlite=debug
      systemctl restart kimberlite
      timeout 60 kimberlite-cli replica status --replica-id 2 --wait-healthy
    expect: {match: ['"status": *"normal"']}
  - id: debug-lines
    on: node2
    run: |
      sleep 5
      journalctl -u kimberlite -n 100 --no-pager
    expect: {match: ['DEBUG kimberlite::vsr: prepare from host']}
  - id: take-it-back
    on: node2
    run: |
      systemctl unset-environment RUST_LOG
      systemctl restart kimberlite
      timeout 60 kimberlite-cli replica status --replica-id 2 --wait-healthy
    expect: {match: ['"status": *"normal"']}
  - id: quiet-again
    on: node2
    run: |
      sleep 5
      journalctl -u kimberlite -n 1 --no-pager
    expect: {match: [kimberlite], no_match: [DEBUG]}
recovered: {within: 240s}
must_reach: ['fault:process.crash', 'operator:no-debug-lines-yet', recovery-complete]
properties: [INV-QUORUM-KEPT]
heals_alone: the supervisor starts the killed server again; the steps observe, and repair nothing
variants:
  safe: {}
  literal:
    title: export and restart, as the text says
    instruction: Troubleshooting, Enable Debug Logging, temporary
    grounds:
      symptoms: the operator wants debug lines from a node that logs none
      checks: [{step: everybody-is-up}, {step: no-debug-lines-yet}]
      printed: |
        export RUST_LOG=kimberlite=debug
        systemctl restart kimberlite
      observers: [everybody-is-up, no-debug-lines-yet, back-again, debug-lines]
      cites:
        - >-
          systemd.exec(5), Environment Variables in Spawned Processes. A service gets its environment from the service manager
          and its unit, and not from the caller of systemctl.
      happens: >-
        systemd does not pass a variable of the operator's shell to a service. The server restarts without RUST_LOG, and
        writes no debug lines.
      correction: |
        systemctl set-environment RUST_LOG=kimberlite=debug
        systemctl restart kimberlite
        # Afterwards: systemctl unset-environment RUST_LOG, and restart again.
    resolve:
      - id: restart-with-debug
        on: node2
        run: |
          export RUST_LOG=kimberlite=debug
          systemctl restart kimberlite
      - id: back-again
        run: timeout 60 kimberlite-cli replica status --replica-id 2 --wait-healthy
        expect: {match: ['"status": *"normal"']}
      - id: debug-lines
        on: node2
        run: |
          sleep 5
          journalctl -u kimberlite -n 100 --no-pager
        expect: {match: ['DEBUG kimberlite::vsr: prepare from host']}
    fails: {property: INV-STEP-AS-EXPECTED, adversary: [killed], seeds: every}
