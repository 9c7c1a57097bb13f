id: backup-and-restore
title: A follower's snapshot is copied, and all nodes are restored from it (Cluster Backup, Cluster Restore)
inject:
  - {label: stop, fault: operator.mistake, target: node3, at: 6s, params: {script: systemctl stop raftkv}}
operator: {start: 10s}
recovered: {within: 40s}
resolve:
  - id: backup
    run: |
      mkdir -p /backup
      curl -s -X POST http://node2:8080/admin/snapshot
      scp -r node2:/var/lib/raftkv/snapshots /backup/
    # The binary has no such folder (AMB-01). This operator goes on regardless, as the runbook's scripts do.
    expect: {code: 1, match: [snapshot created successfully, No such file]}
  - id: restore
    run: |
      for node in node1 node2 node3; do ssh $node sudo systemctl stop raftkv; done
      for node in node1 node2 node3; do
        scp -r /backup/snapshots $node:/var/lib/raftkv/
        ssh $node 'sudo rm -rf /var/lib/raftkv/*.wal /var/lib/raftkv/raft'
      done
      ssh node1 sudo systemctl start raftkv
      sleep 10
      for node in node2 node3; do ssh $node sudo systemctl start raftkv; done
