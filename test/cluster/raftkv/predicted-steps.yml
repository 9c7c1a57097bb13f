# Literal variants that the predictions speak of, although the runbook's text does not ask for these steps. They are no
# findings about the runbook, so no scenario has them. Each text is appended to the `variants` of its scenario.
raftkv-alert-disk-space-critical: |2
    literal:
      title: >-
        "Clean up WAL" by hand takes records that no snapshot has (AMB-19)
      resolve:
        - id: snapshot
          on: node1
          run: |
            curl -X POST http://localhost:8080/admin/snapshot -H "Authorization: Bearer $TOKEN"
          expect: {match: [snapshot created]}
        - id: clean-up
          on: node1
          run: |
            sleep 120
            ls /var/lib/raftkv/*.wal | head -n -1 | xargs rm
      fails: {property: INV-RECOVERS, adversary: [compaction-off, burst], seeds: every}
      in:
        as_built: {fails: [INV-ALERT-FIRES], because: AMB-40}
        as_built_seekfix: {fails: [INV-ALERT-FIRES], because: AMB-40}
raftkv-engine-stale-read: |2
    literal:
      title: A plain read gets the old value with 200 (AMB-64)
      resolve:
        - id: use
          run: curl -fsS node1:8080/keys/price
          expect: {match: ['^new$']}
      fails: {property: INV-STEP-AS-EXPECTED, adversary: [partition], seeds: every}
      in:
        as_built: {fails: [INV-STEP-AS-EXPECTED], because: as in intended}
        as_built_seekfix: {fails: [INV-STEP-AS-EXPECTED], because: as in intended}
raftkv-escalation-ladder: |2
    literal:
      title: Read as a budget for each level, the manager hears after 45 minutes (AMB-74)
      resolve:
        - id: level-1
          run: ack-alert ServiceDown; sleep 14m
          timeout: 15m
        - id: level-2
          run: escalate --to "senior engineer"
        - id: attempts
          run: sleep 30m
          timeout: 1h
        - id: level-3
          run: escalate --to "engineering manager"
        - id: repair
          run: sleep 2m; mend power
      fails: {property: INV-GATES-MET, adversary: [power], seeds: every}
      in:
        as_built: {fails: [INV-GATES-MET], because: as in intended}
        as_built_seekfix: {fails: [INV-GATES-MET], because: as in intended}
raftkv-maint-weekly: |2
    literal:
      title: An archive that exists is taken for a backup (AMB-02, AMB-10)
      resolve:
        - id: test
          on: node1
          run: |
            mkdir /tmp/test && tar -xzf $(ls /backup/raftkv/*.tar.gz | tail -1) -C /tmp/test --strip-components 1
            rm -f /tmp/test/*.wal  # as the runbook's restore does
            test-backup --as-of 10s /tmp/test
      fails: {property: INV-BACKUP, adversary: [job], seeds: every}
      in:
        as_built: {fails: [INV-AUTH], because: AMB-54}
        as_built_seekfix: {fails: [INV-AUTH], because: AMB-54}
raftkv-op-add-node: |2
    literal:
      title: The steps add one node, and a split of two and two has no leader (AMB-24)
      resolve:
        - id: add-node4
          on: node4
          run: |
            sudo cp kvstore /usr/local/bin/
            sudo mkdir -p /var/lib/raftkv
            cat <<EOF | sudo tee /etc/raftkv/config.yaml
            raft:
              enabled: true
              node_id: "node4"
              raft_addr: "node4:7000"
              join_addr: "http://node1:8080/cluster/join"
            EOF
            sudo systemctl start raftkv
        - id: verify
          run: sleep 1; curl http://node1:8080/cluster/nodes
          expect: {match: ['"count":4'], no_match: [Nonvoter]}
        - id: survive
          run: |
            set -e
            sleep 2
            leader=$(kv-leader)
            curl -fsS -X PUT $leader:8080/keys/probe -d written
            mend partition
      fails: {property: INV-STEP-AS-EXPECTED, adversary: [partition], seeds: every}
      in:
        as_built: {fails: [INV-STEP-AS-EXPECTED], because: AMB-23}
        as_built_seekfix: {fails: [INV-STEP-AS-EXPECTED], because: AMB-23}
raftkv-p1-infrastructure-causes: |2
    literal:
      title: Restarting the nodes takes a quorum that was there (AMB-34)
      resolve:
        - id: stop
          run: for node in node1 node2 node3; do ssh $node "sudo systemctl stop raftkv"; done
        - id: start
          run: |
            ssh node1 "sudo systemctl start raftkv"
            sleep 10
            for node in node2 node3; do ssh $node "sudo systemctl start raftkv"; done
      fails: {property: INV-MARGIN, adversary: [partition], seeds: every}
      in:
        as_built: {fails: [INV-MARGIN], because: as in intended}
        as_built_seekfix: {fails: [INV-MARGIN], because: as in intended}
raftkv-ts-no-leader-clock-skew: |2
    literal:
      title: Setting the clock brings no leader back, for it was not the cause (AMB-31)
      resolve:
        - id: clock
          run: ssh node2 chronyc makestep
      fails: {property: INV-RECOVERS, adversary: [partition], seeds: every}
      in:
        as_built: {fails: [INV-RECOVERS], because: as in intended}
        as_built_seekfix: {fails: [INV-RECOVERS], because: as in intended}
raftkv-ts-no-leader-insufficient-nodes: |2
    literal:
      title: >-
        "At least 2 nodes" run already (AMB-30)
      resolve:
        - id: two
          run: for node in node2 node3; do ssh $node "sudo systemctl start raftkv"; done
      fails: {property: INV-RECOVERS, adversary: [crash], seeds: every}
      in:
        as_built: {fails: [INV-RECOVERS], because: as in intended}
        as_built_seekfix: {fails: [INV-RECOVERS], because: as in intended}
raftkv-ts-service-wont-start-invalid-config: |2
    literal:
      title: yamllint finds nothing to correct (AMB-51)
      resolve:
        - id: lint
          on: node1
          run: yamllint /etc/raftkv/config.yaml
        - id: start
          on: node1
          run: sudo systemctl start raftkv
      fails: {property: INV-RECOVERS, adversary: [zero], seeds: every}
      in:
        as_built: {fails: [INV-RECOVERS], because: as in intended}
        as_built_seekfix: {fails: [INV-RECOVERS], because: as in intended}
raftkv-ts-write-latency-failing-disk: |2
    literal:
      title: The runbook ends with smartctl, so the node stays in the cluster, also over its next reboot
      resolve:
        - id: reboot
          on: node2
          run: reboot
      fails: {property: INV-WRITE-LATENCY, adversary: [slow-disk], seeds: every}
      in:
        as_built: {fails: [INV-DUR, INV-SM], because: AMB-57}
        as_built_seekfix: {fails: [INV-DUR, INV-SM], because: AMB-57}
raftkv-dr-complete-cluster-loss: |2
    literal:
      title: The joiners keep their old state, and two clusters have one name (AMB-17)
      resolve:
        - id: declare
          run: declare-restore --as-of backup
        - id: restore
          on: node1
          run: |
            set -e
            tar -xzf /backup/raftkv.tar.gz -C /var/lib/raftkv
            rm -rf /var/lib/raftkv/raft
            chown -R raftkv:raftkv /var/lib/raftkv
            sudo systemctl start raftkv
            kv-leader
        - id: join
          run: for node in node2 node3; do ssh $node "sudo systemctl start raftkv"; done
      fails: {property: INV-LINEAGE, adversary: [crash, loss], seeds: every}
      in:
        as_built: {fails: [INV-LINEAGE, INV-DUR], because: as in intended or AMB-15}
        as_built_seekfix: {fails: [INV-LINEAGE, INV-DUR], because: as in intended or AMB-15}
