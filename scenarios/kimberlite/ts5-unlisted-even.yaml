# yaml-language-server: $schema=../scenario.schema.json
id: ts5-unlisted-even
system: kimberlite
title: A fourth node cannot join three, because four is even; two join in one joint change
severity: P2
covers: [ts5-unlisted-even]
why: >-
  A node died once too often, so the team wants a spare voter and starts a fourth node. It stays in recovering, the size
  of the cluster stays three, and none of the guide's causes fits: names, ids and certificates are right. The leader's
  log says what the guide does not: the size must be odd (AMB-REMOVE-EVEN). A product that accepts it ends with four,
  which needs three and survives one failure like three do. The smallest correction adds two nodes in one joint change;
  both follow the log until they hold it before they vote (AMB-NO-LEARNER). The guide's alert for a join needs five
  minutes in recovering; whoever starts the node looks at it at once, so here the dead member pages, and that alert has
  to stay silent. The node that died is started again meanwhile and comes back to a change under way.
cluster: {replicas: 3, spares: 2, clients: 3, naming: node, restart: 'no', checkpoint_ops: 64}
load: {think_min: 300ms, think_max: 900ms}
prepare:
  - {id: warm-up, run: sleep 20}
inject:
  - label: oom
    fault: process.crash
    on: {mark: prepared, after: '{1..20 s}'}
    target: [2]
    for: 24h
    params: {cause: oom-kill}
signals:
  rules: [ALERT-JOIN, ALERT-REPLICA-UNHEALTHY, ALERT-QUORUM-LOST, ALERT-NO-LEADER-MENDED, ALERT-ASSERTION-MENDED, ALERT-CHECKSUM]
  must_fire: [{id: ALERT-REPLICA-UNHEALTHY, within: 75s}]
operator: {after_alert: [ALERT-REPLICA-UNHEALTHY], reaction: 30s}
diagnose:
  - id: new-node
    on: node4
    run: |
      systemctl start kimberlite
      sleep 10
      curl -s http://node4:9090/status | jq -c '[.node_id, .status]'
    expect: {match: ['\[4,"recovering"\]']}
  - id: join-is-rejected
    run: kimberlite-cli cluster reconfig add-replica --replica-id 4
    expect: {code: 1, match: ['cluster size must be odd \(2f\+1\), not 4']}
  - id: unchanged-size
    run: |
      curl -s http://node1:9090/status | jq -c '[.cluster_size, .cluster_members]'
      curl -s http://node4:9090/status | jq -r .status
    expect: {match: ['\[3,\[1,2,3\]\]', 'recovering']}
  - id: leader-log
    run: |
      for id in 1 2; do
        ssh node$id "journalctl -u kimberlite -n 20 --no-pager"
      done
    expect: {match: ['membership change refused: cluster size must be odd']}
  - id: same-configuration
    run: |
      for id in 1 4; do
        ssh node$id "kimberlite-server --config /etc/kimberlite/config.toml --show-config" | grep cluster_size
      done
    expect: {match: ['cluster_size = 3\n.*cluster_size = 3']}
resolve:
  - id: second-node
    on: node5
    run: systemctl start kimberlite
  - id: start-the-dead
    on: node3
    run: systemctl start kimberlite
  - id: add-two
    run: kimberlite-cli cluster reconfig replace --add 4,5
    timeout: 15m
    expect: {match: ['joint: 1, 2, 3 to 1, 2, 3, 4, 5', 'stable: 1, 2, 3, 4, 5']}
  - id: all-there
    run: |
      for id in 3 4 5; do
        timeout 120 kimberlite-cli replica status --replica-id $id --wait-healthy
      done
      kimberlite-cli cluster status
    expect: {match: ['cluster: size 5', 'quorum: available \(5 of 5 healthy, 3 needed\)']}
recovered: {within: 600s}
must_reach: ['fault:process.crash', membership-joint, membership-stable-settled]
variants:
  safe: {follows: correction}
