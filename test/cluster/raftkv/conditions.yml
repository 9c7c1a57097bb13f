# What the outcome of the written steps depends on, by scenario, for expected-results.test.ts.
#   edit:     texts of the scenario's file and their replacements, which turn the outcome round
#   safe:     the condition is the very correction that the safe variant makes
#   mended:   defects that the binary is without then
#   fails:    the property by which the steps fail then, where they succeed unedited
#   meets:    by defect, the edits without which the steps do not come across it
#   as_built: all this for the binary, where it differs
alert-disk-space-critical:
  safe: true
  meets: {AMB-03: {'replicas: 1': 'replicas: 3, heartbeat: 1s, election_timeout: 5s', 'within: 4m': 'within: 2m'}}
alert-raft-log-growing:
  # Snapshots work, under some 10,000 writes a second; the page comes all the same, and its diagnosis finds nothing.
  edit:
    'trailingLogs: 10': 'trailingLogs: 1'
    'think_min: 50s, think_max: 70s': 'think_min: 900ms, think_max: 1s'
    'zone: raft-snapshots': 'zone: snapshots'
  fails: INV-STEP-AS-EXPECTED
backup-cluster-from-follower: {edit: {'target: [1]}': 'target: [1], for: 1s}'}}
backup-manual-snapshot-cluster: {edit: {'thinkUs: 15s': 'thinkUs: 500ms', 'properties: [INV-BACKUP]': ''}}
backup-snapshot-plus-wal: {edit: {'zone: snapshots': 'zone: raft-log'}}
dr-complete-cluster-loss: {safe: true}
engine-stale-read: {edit: {'curl -fsS node1:8080/keys/price': 'mend partition; kv-wait node1; curl -fsS node1:8080/keys/price'}}
escalation-ladder: {edit: {'within: 30m': 'within: 45m'}, mended: AMB-21 AMB-22 AMB-55}
maint-journal-manual-cleanup: {edit: {'zone: snapshots': 'zone: raft-log'}}
maint-monthly: {edit: {'/tmp/raftkv-*/': '/tmp/2*/'}}
maint-quarterly:
  edit: {'rm -rf /var/lib/raftkv/*': '[ $(hostname) != node1 ] || rm -rf /var/lib/raftkv/*'}
  fails: INV-LINEAGE
maint-rollback:
  edit:
    "sudo systemctl stop raftkv\n            sudo cp kvstore-v1.1.0": 'sudo systemctl stop raftkv; cp /usr/local/bin/kvstore{,.v1.0.0}; sudo cp kvstore-v1.1.0'
    ', release: v1.0.0': ''
maint-rolling-upgrade: {edit: {'for: 8s': 'for: 1s'}}
maint-weekly: {edit: {'script: backup-raftkv.sh': 'script: TOKEN=$(kv-token localhost) backup-raftkv.sh'}}
oncall-critical-alert-dispatch: {edit: {'--dport 8080': '--dport 8081', 'in $paged; do ssh': 'in node3; do ssh'}}
op-add-node: {edit: {'target: [1, 2]': 'target: [1]', 'voters: 5': 'voters: 4'}}
op-remove-node: {edit: {'target: [0], for: 8s': 'target: [1], for: 1s'}}
p1-data-corruption:
  # The loss is accepted. Before that, node2 starts on a damaged WAL.
  edit:
    '--as-of scope': '--as-of backup'
    "inject:\n": |
      inject:
        - label: wal
          fault: operator.mistake
          at: 6s
          target: [1]
          params: {script: 'systemctl stop raftkv; sed -i 1s/put/pet/ /var/lib/raftkv/*.wal; systemctl start raftkv'}
p1-infrastructure-causes: {edit: {'properties: [INV-MARGIN]': '', 'params: {shape': 'for: 15s, params: {shape'}}
p2-leader-down:
  meets:
    AMB-22:
      "\ninject:\n": "\ninject:\n  - {label: moved, fault: operator.transfer-lead, on: {mark: ack, nth: 3}, target: [1]}\n"
      'target: [0]': 'target: [1]'
      node1: node2
      'node[23]': 'node[13]'
p2-majority-unavailable:
  edit: {mend power: 'true'}
  fails: INV-RECOVERS
  as_built: {mended: AMB-22 AMB-55}
p2-no-new-leader: {mended: AMB-55}
p3-follower-down:
  meets:
    AMB-55: {'trailingLogs: 4': 'trailingLogs: 400'}
    AMB-22:
      "\ninject:\n": "\ninject:\n  - {label: moved, fault: operator.transfer-lead, on: {mark: ack, nth: 3}, target: [1]}\n"
      'within: 165s': 'within: 4m'
      '-X PUT node1': '-X PUT node2'
p3-high-latency: {mended: AMB-38}
perf-bottleneck-cpu-compaction: {mended: AMB-58}
perf-bottleneck-disk-io:
  # The runbook's other remedy.
  edit: {mend slow-disk: 'ssh node1 "sed -i s/10ms/5ms/ /etc/raftkv/config.yaml; systemctl restart raftkv"'}
  fails: INV-RECOVERS
restore-single-node: {edit: {'/tmp/raftkv-*/': '/tmp/2*/'}}
ts-cache:
  # A cluster of the binary has no cache (AMB-44).
  edit: {'replicas: 1': 'replicas: 3, heartbeat: 200ms', 'sleep 1;': 'sleep 4;', 'start: 5m': 'start: 30s', '> 50': '> 0'}
  mended: AMB-55
  fails: INV-STEP-AS-EXPECTED
ts-no-leader: {mended: AMB-21 AMB-22 AMB-55}
ts-no-leader-insufficient-nodes:
  edit: {'replicas: 5': 'replicas: 3', '[0, 3, 4]': '[1, 2]', 'node2:8080/cluster/nodes': 'node1:8080/cluster/nodes', '^3$': '^2$'}
ts-service-wont-start-invalid-config:
  edit:
    'snapshot_every: 0|': 'snapshot_every: [|'
    'yamllint /etc/raftkv/config.yaml': yamllint /etc/raftkv/config.yaml || sed -i 's/\[$/10000/' /etc/raftkv/config.yaml
ts-service-wont-start-permission: {edit: {chmod 600: chmod 644, '-rw------- ': '-rw-r--r-- '}}
ts-write-latency: {mended: AMB-38}
ts-write-latency-failing-disk:
  # The disk is still fast, and no snapshot of the store covers its damage.
  edit:
    'factorPermille: 120000': 'factorPermille: 2000'
    '/admin/snapshot': '/admin/snapshot; rm -rf /var/lib/raftkv/snapshots'
    'within: 5m': 'within: 8m'
tune-resource-limits: {edit: {'225MiB': '155MiB', 'count: 70000': 'count: 60000'}, mended: AMB-21 AMB-22 AMB-55}
tune-snapshot-frequency: {meets: {AMB-58: {'CopyUs: 0': 'CopyUs: 3s', 'sleep 5': 'sleep 9'}}}
tune-wal-batching: {safe: true}
