id: majority-down
title: Both followers stop, and the cluster is restarted, node1 first (No Raft Leader Elected)
inject:
  - {label: stop, fault: operator.mistake, target: [1, 2], at: 6s, params: {script: systemctl stop raftkv}}
operator: {start: 12s}
recovered: {within: 60s}
resolve:
  - id: restart
    run: |
      for node in node1 node2 node3; do ssh $node sudo systemctl stop raftkv; done
      ssh node1 sudo systemctl start raftkv
      sleep 10
      for node in node2 node3; do ssh $node sudo systemctl start raftkv; done
