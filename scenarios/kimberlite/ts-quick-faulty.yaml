# yaml-language-server: $schema=../scenario.schema.json
id: ts-quick-faulty
system: kimberlite
title: Four first looks at a faulty cluster name the dead server and lead to the right page
severity: P2
covers: [ts-quick-faulty]
why: >-
  The server on one node was killed for its memory. On that node both pages are refused, which is itself the finding: the
  host answers and its server does not. The log says how the server ended, the other nodes say that they are two and that
  one of them leads, and the configuration is the same everywhere, so nothing points to the configuration. --show-config
  works without a server because it reads the file (AMB-SHOW-CONFIG); it proves nothing about a server that runs. The
  correction is to run the four commands on every node and not on one: the same four on a node that runs show only that
  somebody is missing. The way leads to "start failed nodes" of Issue 1, before the next failure takes the quorum.
cluster: { replicas: 3, clients: 3, naming: node, restart: "no", checkpoint_ops: 192 }
load: { think_min: 300ms, think_max: 800ms }
prepare:
  - { id: warm-up, run: sleep 20 }
inject:
  - label: killed
    fault: process.crash
    on: { mark: prepared, after: "{1..20 s}" }
    target: [0]
    params: { cause: oom-kill }
signals:
  rules:
    - ALERT-REPLICA-UNHEALTHY
    - ALERT-QUORUM-LOST
    - ALERT-NO-LEADER-MENDED
    - ALERT-CLOCK-OFFSET
    - ALERT-DISK-P3
    - ALERT-CHECKSUM
    - ALERT-ALL-DOWN-MENDED
    - ALERT-ASSERTION-MENDED
  must_fire:
    - { id: ALERT-REPLICA-UNHEALTHY, within: 75s }
operator: { after_alert: [ALERT-REPLICA-UNHEALTHY], reaction: 20s }
diagnose:
  - id: status
    run: |
      for node in node1 node2 node3; do
          echo "== $node"
          ssh $node "curl http://localhost:9090/status" | jq -c '[.node_id, .status, .healthy_replicas, .leader]'
      done
    expect:
      {
        match:
          [
            '== node1\n',
            '== node2\n\[2,"normal",2,[23]\]$',
            '== node3\n\[3,"normal",2,[23]\]$',
            'Failed to connect to localhost port 9090 after \d+ ms: Couldn.t connect',
          ],
        no_match: ['^\[1,'],
      }
  - id: logs
    on: node1
    run: |
      journalctl -u kimberlite -n 100 --no-pager
      dmesg | tail -50
    expect: { match: ["Out of memory: Killed process"], no_match: ["assertion failed", "I/O error", "Checksum"] }
  - id: metrics
    run: |
      for node in node1 node2 node3; do
          echo "== $node"
          ssh $node "curl http://localhost:9090/metrics" | grep -E "(consensus_view|consensus_leader|projection_lag)"
      done
      true
    expect: { match: ['== node2\n[\s\S]*?kmb_consensus_leader ([23])\n[\s\S]*== node3\n[\s\S]*?kmb_consensus_leader \1\n', "Failed to connect"] }
  - id: configuration
    run: |
      for node in node1 node2 node3; do
          ssh $node "kimberlite-server --config /etc/kimberlite/config.toml --show-config" | md5sum
      done | sort -u | wc -l
    expect: { match: ['^\s*1$'] }
resolve:
  - { id: route, run: decide issue 1 cause 3 as a precaution }
  - { id: start, on: node1, run: systemctl start kimberlite }
  - id: watch
    run: timeout 60 kimberlite-cli replica status --replica-id 1 --wait-healthy
    expect: { match: ['"status": *"normal"'] }
  - id: looks-again
    run: |
      for node in node1 node2 node3; do
          ssh $node "curl http://localhost:9090/status" | jq -c '[.status, .view, .healthy_replicas, .leader]'
      done
    expect: { match: ['^(\["normal",\d+,3,[123]\])\n\1\n\1$'] }
recovered: { within: 120s }
must_reach: ["fault:process.crash", view-started, recovery-complete]
variants:
  safe: {follows: correction}
