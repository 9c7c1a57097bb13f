# yaml-language-server: $schema=../scenario.schema.json
id: help-bundle-collect
system: kimberlite
title: A diagnostics bundle is collected while there is no leader, and no secret goes to support
severity: P0
covers: [help-bundle-collect]
why: >-
  A bundle is needed most when the cluster is worst: here no node reaches another, so nobody leads. The command must work
  all the same, hold the five things that the page promises, change nothing, and send no secret away (AMB-BUNDLE-SECRETS):
  before it is collected a line with a password is put into the environment file as a canary, and the archive is searched
  for it. It is written to the operator's home and not to /tmp (AMB-TMP-EVIDENCE), and before the first step that changes anything.
cluster: { replicas: 3, clients: 3, naming: node, restart: "no" }
load: { think_min: 200ms, think_max: 600ms }
prepare:
  - id: warm-up
    run: |
      ssh node1 "echo 'KIMBERLITE_TLS_PASSWORD=canary-4711' >> /etc/kimberlite/environment"
      sleep 20
inject:
  - label: cut
    fault: net.partition
    on: { mark: prepared, after: "{1..20 s}" }
    target: [0, 1, 2]
    params: { shape: isolate-each }
signals:
  rules:
    - ALERT-NO-LEADER
    - ALERT-QUORUM-LOST
    - ALERT-ALL-DOWN-MENDED
    - ALERT-ASSERTION-MENDED
    - ALERT-CHECKSUM
    - ALERT-CLOCK-OFFSET
  must_fire:
    - { id: ALERT-NO-LEADER, within: 75s }
  may_fire: [ALERT-QUORUM-LOST]
operator: { after_alert: [ALERT-NO-LEADER], reaction: 20s }
diagnose:
  - id: before
    on: node1
    run: |
      curl -s http://localhost:9090/status | jq -c '[.op_number, .commit_number, .is_leader]'
      ls -l /var/lib/kimberlite/log
    expect: { match: ['^\[\d+,\d+,false\]$'] }
  - id: collect
    on: node1
    run: kimberlite-admin diagnostics --output /root/diagnostics-$(date +%Y%m%d-%H%M%S).tar.gz
    timeout: 60s
    expect:
      {
        match:
          [
            '^wrote /root/diagnostics-20260206-10\d{4}\.tar\.gz',
            '^configuration: [1-9]',
            '^logs: [1-9]',
            '^metrics: [1-9]',
            '^status: [1-9]',
            '^system: [1-9]',
          ],
      }
  - id: contents
    on: node1
    run: cat /root/diagnostics-*.tar.gz
    expect:
      {
        match:
          [
            '==> configuration\n[\s\S]*election_timeout_ms = 1000',
            '==> logs\n[\s\S]*leader appears partitioned from quorum|==> logs\n[\s\S]*no heartbeat from the primary',
            '==> metrics\n[\s\S]*kmb_consensus_leader 0',
            '"node_id":1,[\s\S]*"node_id":2,"status":"unreachable"[\s\S]*"node_id":3,"status":"unreachable"',
            '==> system\n[\s\S]*release v0',
          ],
      }
  - id: no-secret
    on: node1
    run: |
      grep -c canary-4711 /root/diagnostics-*.tar.gz || true
      grep PASSWORD /root/diagnostics-*.tar.gz
    expect: { match: ['^0$', 'KIMBERLITE_TLS_PASSWORD="\[redacted\]"'] }
  - id: nothing-changed
    on: node1
    run: curl -s http://localhost:9090/status | jq -c '[.status, .is_leader]'
    expect: { no_match: ["true", "recovering"] }
resolve:
  - id: network-operations
    run: escalate --to "network operations" the nodes do not reach each other
  - { id: mend-the-network, run: mend cut }
  - id: one-leader
    run: |
      for id in 1 2 3; do
          timeout 60 kimberlite-cli replica status --replica-id $id --wait-healthy
      done
      kimberlite-cli cluster status
    expect: { match: ['quorum: available \(3 of 3', "leader: replica [123]"] }
recovered: { within: 120s }
must_reach: ["fault:net.partition", primary-abdicated, "operator:no-secret", view-started]
variants:
  safe: {follows: correction}
