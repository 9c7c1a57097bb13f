# yaml-language-server: $schema=../scenario.schema.json
id: ir-p2-quick-fix
system: kimberlite
title: A drifted setting is put right and its replica restarted, after the missing one has come back
severity: P2
covers: [ir-p2-quick-fix]
why: >-
  A P2 that looks simple: one replica is missing, nobody notices anything, and in passing somebody finds that the server on
  another one logs at debug level, left behind by an earlier investigation. The quick fix is to take the line out and
  restart. The text applies it at once and asks nothing (AMB-P2-RESTART): with one replica of three missing, the
  restart takes the quorum by the operator's own hand, and P2 was only ever P2 as long as nothing else fails
  (AMB-SINGLE-DOWN-P2). The smallest correction asks two questions before each restart (is every other replica normal
  and caught up, does the new configuration read as it should) and waits for the restarted one.
cluster: {replicas: 3, clients: 3, restart: 'no'}
load: {think_min: 300ms, think_max: 1s}
prepare:
  - id: the-drift
    on: replica-1
    run: |
      echo 'RUST_LOG=kimberlite=debug' >> /etc/kimberlite/environment
      systemctl restart kimberlite
      timeout 60 kimberlite-cli replica status --replica-id 1 --wait-healthy
      sleep 20
inject:
  - label: killed
    fault: process.crash
    on: {mark: prepared, after: '{1..20 s}'}
    target: [2]
    params: {cause: oom-kill}
signals:
  rules: [ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-ALL-DOWN-MENDED, ALERT-VIEW-CHANGE-STORM-MENDED, ALERT-ASSERTION-MENDED, ALERT-CHECKSUM, ALERT-CLOCK-OFFSET, ALERT-DISK-P3]
  must_fire:
    - {id: ALERT-REPLICA-UNHEALTHY, within: 75s}
operator: {after_alert: [ALERT-REPLICA-UNHEALTHY], reaction: 30s}
diagnose:
  - id: confirm
    run: kimberlite-cli cluster status
    expect: {match: ['leader: replica 0', 'quorum: available \(2 of 3', '^2 +unreachable']}
  - id: reason
    on: replica-2
    run: |
      journalctl -u kimberlite -n 50 --no-pager
      dmesg | grep -i 'out of memory'
    expect: {match: ['Out of memory: Killed process'], no_match: ['assertion failed']}
  - id: recent-changes
    run: |
      for id in 0 1 2; do
          echo "replica $id: $(ssh replica-$id.kimberlite.prod "cat /etc/kimberlite/environment 2>/dev/null" | grep -c '^RUST_LOG=')"
      done
    expect: {match: ['replica 0: 0\nreplica 1: 1\nreplica 2: 0']}
resolve:
  - id: the-missing-one-first
    on: replica-2
    run: |
      systemctl restart kimberlite
      timeout 120 kimberlite-cli replica status --replica-id 2 --wait-healthy
    expect: {match: ['"status": *"normal"']}
  - id: nobody-is-missing
    run: kimberlite-cli cluster status
    expect: {match: ['quorum: available \(3 of 3'], no_match: [unreachable, recovering]}
    not_load_bearing: the question before the restart; nobody is missing on this path
  - id: take-it-out
    on: replica-1
    run: |
      grep -v '^RUST_LOG=' /etc/kimberlite/environment > /tmp/environment || true
      cat /tmp/environment > /etc/kimberlite/environment
      echo "lines left: $(cat /etc/kimberlite/environment | grep -c RUST_LOG)"
    expect: {match: ['lines left: 0']}
  - id: quick-fix
    on: replica-1
    run: |
      systemctl restart kimberlite
      timeout 120 kimberlite-cli replica status --replica-id 1 --wait-healthy
    expect: {match: ['"status": *"normal"']}
  - id: configuration-identical
    run: |
      sleep 5
      for id in 0 1 2; do
          echo "replica $id: $(ssh replica-$id.kimberlite.prod "journalctl -u kimberlite -n 1 --no-pager" | grep -c DEBUG)"
      done
      kimberlite-cli cluster status
    expect: {match: ['replica 0: 0\nreplica 1: 0\nreplica 2: 0', 'quorum: available \(3 of 3']}
recovered: {within: 300s}
must_reach: ['fault:process.crash', 'operator:configuration-identical', recovery-complete]
properties: [INV-QUORUM-KEPT]
variants:
  safe: {}
  literal:
    title: The drifted replica is restarted at once, while another one is missing
    instruction: Runbook, P2, step 3, quick fix
    grounds:
      symptoms: a single replica is down, or there is moderate lag or configuration drift
      departs: The operator restarts a healthy replica, and leaves alone the dead one that the incident is about.
    must_reach: ['fault:process.crash']
    resolve:
      - id: take-it-out
        on: replica-1
        run: |
          grep -v '^RUST_LOG=' /etc/kimberlite/environment > /tmp/environment || true
          cat /tmp/environment > /etc/kimberlite/environment
      - id: quick-fix
        on: replica-1
        run: systemctl restart kimberlite
    fails: {property: INV-QUORUM-KEPT, adversary: [killed], seeds: every}
