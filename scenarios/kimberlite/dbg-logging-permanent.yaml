# yaml-language-server: $schema=../scenario.schema.json
id: dbg-logging-permanent
system: kimberlite
title: Debug logs through the environment file, one careful restart, and the setting taken back
severity: P3
covers: [dbg-logging-permanent]
why: >-
  The leader is to log more while people look into the death of node3. The line in the environment file works, because
  the unit reads the file when it starts the server, so the price is a restart, and of the leader at that
  (AMB-RESTART-TO-DEBUG): what one wanted to see is gone with the process, and if it were done while node3 is still
  down, the quorum would be gone, too. The smallest corrections: keep the logs that exist, bring node3 back first, then
  restart, read, and take the line out again. A second attempt would append a second line (AMB-RUST-LOG), so the line is
  looked for before it is written.
cluster: { replicas: 3, clients: 3, naming: node, restart: "no" }
load: { think_min: 500ms, think_max: 1500ms }
prepare:
  - { id: warm-up, run: sleep 20 }
inject:
  - label: killed
    fault: process.crash
    on: { mark: prepared, after: "{1..20 s}" }
    target: [2]
    params: { cause: oom-kill }
signals:
  rules:
    - ALERT-REPLICA-UNHEALTHY
    - ALERT-QUORUM-LOST
    - ALERT-NO-LEADER-MENDED
    - ALERT-CHECKSUM
    - ALERT-DISK-P3
    - ALERT-CLOCK-OFFSET
    - ALERT-ALL-DOWN-MENDED
    - ALERT-ASSERTION-MENDED
  must_fire:
    - { id: ALERT-REPLICA-UNHEALTHY, within: 75s }
operator: { after_alert: [ALERT-REPLICA-UNHEALTHY], reaction: 20s }
diagnose:
  - id: who-is-missing
    run: kimberlite-cli cluster status
    expect: { match: ["^3 +unreachable", 'quorum: available \(2 of 3', "leader: replica 1"] }
  - id: no-debug-lines-yet
    on: node1
    run: journalctl -u kimberlite -n 200 --no-pager
    expect: { no_match: ["DEBUG"] }
resolve:
  - id: keep-what-was-logged
    run: kimberlite-cli cluster logs --since 1h > /tmp/cluster-logs-$(date +%s).txt
  - id: first-the-third-node
    on: node3
    run: |
      systemctl start kimberlite
      timeout 60 kimberlite-cli replica status --replica-id 3 --wait-healthy
    expect: { match: ['"status": *"normal"'] }
  - id: the-line
    on: node1
    run: |
      if ! cat /etc/kimberlite/environment 2>/dev/null | grep -q '^RUST_LOG='; then
          echo 'RUST_LOG=kimberlite=debug' >> /etc/kimberlite/environment
      fi
      cat /etc/kimberlite/environment
    expect: { match: ['^RUST_LOG=kimberlite=debug\n$'] }
  - id: restart
    on: node1
    run: |
      systemctl restart kimberlite
      timeout 60 kimberlite-cli replica status --replica-id 1 --wait-healthy
    expect: { match: ['"status": *"normal"'] }
  - id: debug-lines
    on: node1
    run: |
      sleep 5
      journalctl -u kimberlite -n 100 --no-pager
    expect: { match: ["DEBUG kimberlite::vsr: prepare from host"] }
  - id: take-it-back
    on: node1
    run: |
      grep -v '^RUST_LOG=' /etc/kimberlite/environment > /tmp/environment || true
      cat /tmp/environment > /etc/kimberlite/environment
      systemctl restart kimberlite
      timeout 60 kimberlite-cli replica status --replica-id 1 --wait-healthy
    expect: { match: ['"status": *"normal"'] }
  - id: quiet-again
    on: node1
    run: |
      sleep 5
      journalctl -u kimberlite -n 1 --no-pager
      cat /etc/kimberlite/environment
    expect: { match: ["kimberlite"], no_match: ["DEBUG", "RUST_LOG"] }
recovered: { within: 180s }
must_reach: ["fault:process.crash", "operator:debug-lines", recovery-complete, view-started]
properties: [INV-QUORUM-KEPT]
variants:
  safe: {}
  literal:
    title: The line is appended and the leader restarted at once, while node3 is still down
    instruction: Troubleshooting, Enable Debug Logging, permanent
    grounds:
      symptoms: none
      departs: >-
        The operator restarts the leader while another node is known to be down. The guide does not say which node to restart.
    must_reach: ["fault:process.crash"]
    resolve:
      - id: the-line
        on: node1
        run: echo 'RUST_LOG=kimberlite=debug' >> /etc/kimberlite/environment
      - id: restart
        on: node1
        run: systemctl restart kimberlite
      - id: debug-lines
        on: node1
        run: |
          sleep 5
          journalctl -u kimberlite -n 100 --no-pager
        expect: { match: ["DEBUG kimberlite::vsr"] }
    fails: { property: INV-QUORUM-KEPT, adversary: [killed], seeds: every }
