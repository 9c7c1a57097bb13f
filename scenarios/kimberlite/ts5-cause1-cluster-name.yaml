# yaml-language-server: $schema=../scenario.schema.json
id: ts5-cause1-cluster-name
system: kimberlite
title: A machine that came from staging does not join, first because of its name, then because of its data
severity: P3
covers: [ts5-cause1-cluster-name]
why: >-
  Two nodes are to make five of three. One of them served staging before: its configuration says so, and every server of
  production closes the connection in the handshake. The guide's check finds the name; its fix is the edit and a restart. How a node
  joins stands nowhere, nor what its data directory may hold (AMB-JOIN-PATH): with the right name the server finds a superblock of
  another cluster and stops, which is the literal variant. The smallest correction is to put the old data aside, as a copy,
  and start from nothing: then the node follows the log and votes only when it holds it. The change was asked for when the
  servers started; it waits meanwhile and goes on by itself. Here nobody watches the join, and the guide's own alert pages: a node
  five minutes in recovering. A member dies while the node catches up.
cluster: { replicas: 3, spares: 2, clients: 3, naming: node, restart: "no", checkpoint_ops: 64 }
deployment: { platform: systemd, joining: 3 }
load: { think_min: 300ms, think_max: 900ms }
prepare:
  - { id: warm-up, run: sleep 20 }
  - id: start-new-servers
    run: |
      ssh new-node "systemctl start kimberlite"
      ssh node5 "systemctl start kimberlite"
  - id: join
    # Without the fault it ends in time.
    run: timeout 60 kimberlite-cli cluster reconfig replace --add 4,5 || test $? = 124
inject:
  - label: from-staging
    fault: config.wrong
    on: { mark: "operator:warm-up", after: "{1..15 s}" }
    target: [3]
    params: { key: cluster-name }
  - label: member-dies
    fault: process.crash
    on: { mark: "operator:wait-for-it", after: "{0..300 ms}" }
    target: [1]
    for: "{10..20 s}"
    params: { cause: oom-kill }
signals:
  rules: [ALERT-JOIN, ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-NO-LEADER-MENDED, ALERT-ASSERTION-MENDED, ALERT-CHECKSUM]
  must_fire: [{ id: ALERT-JOIN, within: 400s }]
  # The two that wait to join are counted as soon as their servers run.
  may_fire: [ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST]
operator: { after_alert: [ALERT-JOIN], reaction: 30s }
diagnose:
  - id: stays-recovering
    run: |
      curl -s http://new-node:9090/status | jq -r .status
      curl -s http://node1:9090/status | jq -c '[.cluster_size, .cluster_members]'
    expect: { match: ["recovering", '\[3,\[1,2,3\]\]'] }
  - id: what-the-others-say
    on: new-node
    run: journalctl -u kimberlite -n 200 --no-pager
    expect: { match: ['Rejected by leader: cluster name "staging" is not "production"'], no_match: ["TLS alert", "is taken by"] }
  - id: name-in-the-configuration
    on: new-node
    run: kimberlite-server --config /etc/kimberlite/config.toml --show-config
    expect: { match: ['\[server\]', 'cluster_name = "staging"', "node_id = 4"] }
resolve:
  - id: right-name
    on: new-node
    run: |
      systemctl stop kimberlite
      sed -i 's/^cluster_name = .*/cluster_name = "production"/' /etc/kimberlite/config.toml
      grep cluster_name /etc/kimberlite/config.toml
    expect: { match: ['cluster_name = "production"'] }
  - id: nothing-of-staging
    on: new-node
    run: |
      cp -a /var/lib/kimberlite /root/from-staging
      rm -rf /var/lib/kimberlite/log /var/lib/kimberlite/superblock /var/lib/kimberlite/checkpoint
      systemctl start kimberlite
  - id: wait-for-it
    run: timeout 120 kimberlite-cli replica status --replica-id 4 --wait-healthy
    expect: { match: ['"status": *"normal"'] }
  - id: size-rose
    not_load_bearing: looks whether the join came about
    run: |
      timeout 60 kimberlite-cli replica status --replica-id 2 --wait-healthy > /dev/null
      kimberlite-cli cluster status
    expect: { match: ["cluster: size 5", 'quorum: available \(5 of 5'] }
recovered: { within: 300s }
must_reach: ["fault:config.wrong", "fault:process.crash", join-refused, join-rejected, membership-stable-settled]
variants:
  safe: {}
  literal:
    title: The name is corrected and the node restarted, on the data of staging
    instruction: Troubleshooting, Issue 5, cause 1
    grounds:
      symptoms: a new node does not join
      assumes: The new node still holds the data of another cluster.
    must_reach: ["fault:config.wrong", join-refused, foreign-data-refused]
    resolve:
      - id: right-name
        on: new-node
        run: |
          sed -i 's/^cluster_name = .*/cluster_name = "production"/' /etc/kimberlite/config.toml
          systemctl restart kimberlite
    fails: { property: INV-RECOVERS, adversary: [from-staging], seeds: every }
