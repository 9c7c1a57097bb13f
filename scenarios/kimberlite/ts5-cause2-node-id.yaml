# yaml-language-server: $schema=../scenario.schema.json
id: ts5-cause2-node-id
system: kimberlite
title: A new node was given the id of a live member; it gets a free one, and the member never notices
severity: P3
covers: [ts5-cause2-node-id]
why: >-
  A copied configuration gives the new node the number of a live member, another one on other seeds. Its certificate and
  the name of the cluster are right; every server refuses the connection, because the id is that of a member at another
  address, and goes on counting that member alone (AMB-REUSE-ID: two machines must never act as one voter). The guide
  has the check, the list of ids in use, and no fix (AMB-JOIN-PATH). The smallest correction is written out: an id that
  no member has, and a restart. The node has no data yet, so none under the wrong id. Another member dies while it
  catches up. The guide's operator sees the node that does not join, and does not wait for the five minutes of
  ALERT-JOIN.
cluster: { replicas: 3, spares: 2, clients: 3, naming: node, restart: "no", checkpoint_ops: 64 }
deployment: { platform: systemd, joining: 3 }
load: { think_min: 300ms, think_max: 900ms }
prepare:
  - { id: warm-up, run: sleep 20 }
  - id: start-new-servers
    run: |
      ssh new-node "systemctl start kimberlite"
      ssh node5 "systemctl start kimberlite"
inject:
  - label: id-taken
    fault: config.wrong
    on: { mark: "operator:warm-up", after: "{1..15 s}" }
    target: [3]
    params: { key: node-id, value: "{1..3}" }
  - label: member-dies
    fault: process.crash
    on: { mark: "operator:wait-for-it", after: "{0..300 ms}" }
    target: [2]
    for: "{10..20 s}"
    params: { cause: oom-kill }
signals:
  rules: [ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-NO-LEADER-MENDED, ALERT-ASSERTION-MENDED, ALERT-CHECKSUM]
  must_fire: []
  # The two that wait to join are counted as soon as their servers run.
  may_fire: [ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST]
operator: { start: 30s }
diagnose:
  - id: join
    run: timeout 60 kimberlite-cli cluster reconfig replace --add 4,5
    expect: { code: 124 }
  - id: stays-recovering
    run: |
      curl -s http://new-node:9090/status | jq -r .status
      curl -s http://node1:9090/status | jq -c '[.cluster_size, .cluster_members]'
    expect: { match: ["recovering", '\[3,\[1,2,3\]\]'] }
  - id: what-the-others-say
    on: new-node
    run: journalctl -u kimberlite -n 200 --no-pager
    expect: { match: ['Rejected by leader: node id ([123]) is taken by node\1'], no_match: ["TLS alert", "cluster name"] }
  - id: ids-in-use
    run: |
      curl -s http://node1:9090/status | jq '.cluster_members'
      ssh new-node "kimberlite-server --config /etc/kimberlite/config.toml --show-config" | grep -E "node_id|cluster_name"
    expect: { match: ['\[\s*1,\s*2,\s*3\s*\]', 'cluster_name = "production"', "node_id = [123]$"] }
resolve:
  - id: free-id
    on: new-node
    run: |
      sed -i 's/^node_id = .*/node_id = 4/' /etc/kimberlite/config.toml
      systemctl restart kimberlite
      grep node_id /etc/kimberlite/config.toml
    expect: { match: ["node_id = 4"] }
  - id: owner-undisturbed
    run: |
      for id in 1 2 3; do kimberlite-cli replica status --replica-id $id | jq -c '[.node_id, .status]'; done
    expect: { match: ['\[1,"normal"\]', '\[2,"normal"\]', '\[3,"normal"\]'] }
  - id: wait-for-it
    run: timeout 120 kimberlite-cli replica status --replica-id 4 --wait-healthy
    expect: { match: ['"status": *"normal"'] }
  - id: size-rose
    run: |
      timeout 60 kimberlite-cli replica status --replica-id 3 --wait-healthy > /dev/null
      kimberlite-cli cluster status
    expect: { match: ["cluster: size 5", 'quorum: available \(5 of 5'] }
recovered: { within: 300s }
must_reach: ["fault:config.wrong", "fault:process.crash", join-refused, join-rejected, membership-stable-settled]
variants:
  safe: {follows: correction}
