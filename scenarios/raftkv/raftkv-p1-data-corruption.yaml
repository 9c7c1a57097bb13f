# yaml-language-server: $schema=../scenario.schema.json
id: raftkv-p1-data-corruption
system: raftkv
title: One node with damaged data is removed, emptied and joined again
severity: P1
covers: [raftkv-p1-data-corruption]
why: Two whole replicas have everything, and the backup has not. An empty node1 must not bootstrap.
cluster: {replicas: 3, clients: 2, heartbeat: 200ms}
settings: {snapshotCopyUs: 0}
load: {think_min: 500ms, think_max: 1s, body_min: 16B, body_max: 32B}
prepare:
  - id: traffic
    run: sleep 8
  - id: backup
    run: |
      curl -X POST http://node1:8080/admin/snapshot -H "Authorization: Bearer $TOKEN"
      scp -r node1:/var/lib/raftkv/snapshots /backup/ || true
inject:
  - {label: rot, fault: disk.bit-rot, on: {mark: prepared, after: 3s}, target: [0], params: {zone: raft-vote}}
  - label: reboot
    fault: host.power-loss
    on: {mark: 'fault:disk.bit-rot'}
    target: [0]
    params: {mode: mix, outageUs: 500ms, bootUs: 500ms}
signals: {rules: [ServiceDown], must_fire: []}
operator: {start: 16s}
diagnose:
  - id: scope
    run: for node in node1 node2 node3; do curl -m 2 http://$node:8080/health || echo "$node DOWN"; done
    expect: {match: [node1 DOWN], no_match: ['node[23] DOWN']}
  - id: logs
    on: node1
    run: sudo journalctl -u raftkv -n 100 --no-pager
    expect: {match: [failed to load raft/stable.json]}
resolve:
  - id: remove
    run: |
      curl -fsS $(kv-leader):8080/cluster/remove -d '{"node_id": "node1"}'
  - id: rejoin
    on: node1
    run: |
      set -e
      mv /var/lib/raftkv /backup/damaged
      mkdir /var/lib/raftkv
      chown -R raftkv:raftkv /var/lib/raftkv
      sed -i "s|^  bootstrap:.*|  bootstrap: false|; s|^  join_addr:.*|  join_addr: http://$(kv-leader):8080|" /etc/raftkv/config.yaml
      systemctl start raftkv
      kv-wait node1
recovered: {within: 1m}
must_reach: ['fault:host.power-loss', 'fault:disk.bit-rot', membership-committed]
variants:
  safe:
    in:
      as_built: {fails: [INV-RECOVERS], because: AMB-55 at the closing restart}
      as_built_seekfix: {fails: [INV-RECOVERS], because: AMB-21 AMB-22 at the closing restart, pinned: 1}
  literal:
    title: Restoring all from the backup loses writes that two nodes still had
    instruction: P1 Complete Cluster Outage, step 5
    grounds:
      symptoms: all nodes are down, and there is no leader
      checks: [{step: scope, match: [node1 DOWN, node2 DOWN, node3 DOWN]}]
      departs: The operator adds the step declare, which promises that the restore loses no write.
    resolve:
      - id: stop
        run: for node in node1 node2 node3; do ssh $node "sudo systemctl stop raftkv"; done
      - id: declare
        run: |
          # Two replicas are whole, so nobody agrees to lose a write.
          declare-restore --as-of scope
      - id: restore
        run: |
          for node in node1 node2 node3; do
            scp -r /backup/snapshots $node:/var/lib/raftkv/
            ssh $node "sudo rm -f /var/lib/raftkv/*.wal"
            ssh $node "sudo rm -rf /var/lib/raftkv/raft"
            ssh $node "sudo chown -R raftkv:raftkv /var/lib/raftkv"
          done
      - id: start
        run: |
          ssh node1 "sudo systemctl start raftkv"
          sleep 10
          for node in node2 node3; do ssh $node "sudo systemctl start raftkv"; done
    fails: {property: INV-CUT, adversary: [rot, reboot], seeds: every}
    in:
      as_built: {fails: [INV-CUT], because: as in intended}
      as_built_seekfix: {fails: [INV-CUT], because: as in intended}
