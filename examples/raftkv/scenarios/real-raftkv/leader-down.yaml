id: leader-down
title: The leader stops, and is restarted after the election (P2 Leader Down)
inject:
  - {label: stop, fault: operator.mistake, target: node1, at: 6s, params: {script: systemctl stop raftkv}}
operator: {start: 12s}
recovered: {within: 30s}
diagnose:
  - id: successor
    run: sleep 2; curl -s http://node2:8080/cluster/leader
    expect: {match: ['[23]:7000']}
resolve:
  - id: restart
    run: ssh node1 sudo systemctl restart raftkv
