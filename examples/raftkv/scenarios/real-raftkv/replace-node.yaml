id: replace-node
title: A follower is removed, emptied and added again (Remove Node, Add Node)
inject:
  - {label: stop, fault: operator.mistake, target: node3, at: 6s, params: {script: systemctl stop raftkv}}
operator: {start: 10s}
recovered: {within: 30s}
resolve:
  - id: remove
    run: |
      curl -s -X POST http://node1:8080/cluster/remove -d '{"node_id": "node3"}'
      ssh node3 sudo rm -rf /var/lib/raftkv
      curl -s http://node1:8080/cluster/nodes
    expect: {match: ['"count":2']}
  # The runbook's address ends in /cluster/join, and the binary appends that again (AMB-23).
  - id: add-as-written
    on: node3
    run: |
      echo RAFTKV_RAFT__JOIN_ADDR=http://node1:8080/cluster/join >> /etc/default/raftkv
      systemctl start raftkv
      sleep 1
      journalctl -u raftkv -n 10
    expect: {match: [join request failed with status 404]}
  - id: add
    on: node3
    run: |
      sed -i 's|/cluster/join||' /etc/default/raftkv
      systemctl restart raftkv
      sleep 2
      curl -s http://node1:8080/cluster/nodes
    expect: {match: ['"count":3']}
