# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-oncall-critical-alert-dispatch
system: raftkv
title: >-
  ServiceDown pages for two nodes; the dead one is started, the one that is only hidden from the monitor is not
  restarted
severity: P2
covers: [raftkv-oncall-critical-alert-dispatch]
why: The table gives one action for each alert, whatever its cause. The other three rows have scenarios of their own.
cluster: {replicas: 3, clients: 1, heartbeat: 1s, election_timeout: 5s}
load: {think_min: 4s, think_max: 6s, body_min: 16B, body_max: 32B}
inject:
  - {label: crash, fault: process.crash, on: {mark: ack, nth: 3}, target: [2]}
  - label: rule
    fault: operator.mistake
    on: {mark: ack, nth: 3}
    target: [1]
    params:
      script: iptables -A INPUT -s $(getent hosts monitor | cut -d" " -f1) -p tcp --dport 8080 -j DROP
signals: {rules: [ServiceDown], must_fire: [{id: ServiceDown, within: 165s}]}
operator: {after_alert: [ServiceDown], reaction: 10s}
diagnose:
  - id: scope
    run: for node in node1 node2 node3; do curl -m 2 http://$node:8080/health || echo "$node DOWN"; done
    expect: {match: [node3 DOWN], no_match: [node2 DOWN]}
resolve:
  - id: logs
    on: node3
    run: sudo journalctl -u raftkv -n 100 --no-pager
    expect: {match: [panic]}
  - id: start
    on: node3
    run: systemctl start raftkv
  - id: unhide
    on: node2
    run: iptables -D INPUT 1
recovered: {within: 1m}
must_reach: ['fault:operator.mistake', 'alert:ServiceDown']
properties: [INV-MARGIN, INV-EVIDENCE]
variants:
  safe:
    in:
      as_built: {fails: [INV-RECOVERS], because: AMB-55}
      as_built_seekfix: {fails: [INV-RECOVERS], because: AMB-21 AMB-22 at the closing restart, pinned: 1}
  literal:
    title: >-
      "Restart service" for each takes the quorum (AMB-35)
    instruction: On-Call Runbook, ServiceDown
    grounds:
      symptoms: ServiceDown fires
      assumes: >-
        A firewall rule hides a healthy node from Prometheus while another node is down, and the operator restarts the healthy
        one first.
    resolve:
      - id: restart
        run: |
          paged=$(curl -s prometheus:9090/api/v1/query -d 'query=up == 0' | jq -r '.data.result[].metric.instance' | sort)
          for node in $paged; do ssh $node "sudo systemctl restart raftkv"; done
    fails: {property: INV-MARGIN, adversary: [crash, rule], seeds: every}
    in:
      as_built: {fails: [INV-MARGIN], because: as in intended}
      as_built_seekfix: {fails: [INV-MARGIN], because: as in intended}
