# The section of each procedure in the runbook, the predicted result of following it as written, and the ambiguities that
# concern it. `firedrill explain` prints it.
documents:
  runbook: RaftKV's Operations Runbook
sections:
  raftkv-alert-disk-space-critical: {document: runbook, section: "Alert Rules", literal: conditional, ambiguities: [AMB-03, AMB-13, AMB-19, AMB-40, AMB-41, AMB-43]}
  raftkv-alert-high-error-rate: {document: runbook, section: "Alert Rules", literal: unsafe, ambiguities: [AMB-35, AMB-37, AMB-61, AMB-65]}
  raftkv-alert-high-wal-segment-count: {document: runbook, section: "Alert Rules", literal: pass, ambiguities: [AMB-40, AMB-43]}
  raftkv-alert-high-write-latency: {document: runbook, section: "Alert Rules", literal: unsafe, ambiguities: [AMB-38, AMB-47]}
  raftkv-alert-low-cache-hit-rate: {document: runbook, section: "Alert Rules", literal: unsafe, ambiguities: [AMB-39, AMB-44, AMB-46, AMB-69]}
  raftkv-alert-raft-log-growing: {document: runbook, section: "Alert Rules", literal: conditional, ambiguities: [AMB-40, AMB-72]}
  raftkv-alert-raft-no-leader: {document: runbook, section: "Monitoring > Alert Rules", literal: pass, ambiguities: [AMB-30, AMB-34, AMB-36, AMB-65]}
  raftkv-alert-service-down: {document: runbook, section: "Alert Rules", literal: pass, ambiguities: [AMB-22, AMB-29, AMB-35, AMB-55, AMB-50, AMB-73]}
  raftkv-backup-automatic-snapshot: {document: runbook, section: "Backup & Restore > Automatic Snapshots", literal: pass, ambiguities: [AMB-45, AMB-58, AMB-67]}
  raftkv-backup-cluster-from-follower: {document: runbook, section: "Backup Procedures > Cluster Backup", literal: conditional, ambiguities: [AMB-01, AMB-03, AMB-07, AMB-08, AMB-09, AMB-28]}
  raftkv-backup-cron: {document: runbook, section: "Backup Procedures > Automated Backup", literal: unsafe, ambiguities: [AMB-02, AMB-10]}
  raftkv-backup-full-directory: {document: runbook, section: "Backup Procedures > Single-Node Backup, option 2", literal: pass, ambiguities: [AMB-06, AMB-22, AMB-55, AMB-73]}
  raftkv-backup-manual-snapshot-cluster: {document: runbook, section: "Backup & Restore > Manual Snapshots", literal: conditional, ambiguities: [AMB-01, AMB-03, AMB-08, AMB-54, AMB-59, AMB-72]}
  raftkv-backup-manual-snapshot-single: {document: runbook, section: "Backup & Restore > Manual Snapshots", literal: pass, ambiguities: [AMB-01, AMB-02, AMB-54, AMB-58, AMB-67, AMB-71]}
  raftkv-backup-snapshot-plus-wal: {document: runbook, section: "Backup Procedures > Single-Node Backup, option 1", literal: unsafe, ambiguities: [AMB-01, AMB-02, AMB-04, AMB-05, AMB-10, AMB-11]}
  raftkv-dr-complete-cluster-loss: {document: runbook, section: "Disaster Recovery > Complete Cluster Loss", literal: conditional, ambiguities: [AMB-15, AMB-16, AMB-17, AMB-18, AMB-20]}
  raftkv-engine-cas-after-restore: {document: runbook, section: "restore and snapshot procedures", literal: pass, ambiguities: [AMB-59]}
  raftkv-engine-crash-torn-tail-twice: {document: runbook, section: "P1/P2 restart steps, ServiceDown action", literal: pass, ambiguities: [AMB-56]}
  raftkv-engine-disk-full-and-freed: {document: runbook, section: "DiskSpaceCritical, Daily disk check", literal: pass, ambiguities: [AMB-41, AMB-56, AMB-61]}
  raftkv-engine-stale-read: {document: runbook, section: "implied by follower reads in Expected Performance and follower backup", literal: conditional, ambiguities: [AMB-64]}
  raftkv-escalation-ladder: {document: runbook, section: "Escalation Path", literal: conditional, ambiguities: [AMB-74]}
  raftkv-maint-daily: {document: runbook, section: "Regular Maintenance Tasks > Daily", literal: pass, ambiguities: [AMB-40, AMB-41]}
  raftkv-maint-journal-manual-cleanup: {document: runbook, section: "Maintenance > Log Rotation > Manual Cleanup", literal: conditional, ambiguities: [AMB-70]}
  raftkv-maint-journald-rotation: {document: runbook, section: "Maintenance > Log Rotation > journald", literal: pass, ambiguities: [AMB-70]}
  raftkv-maint-monthly: {document: runbook, section: "Regular Maintenance Tasks > Monthly", literal: unsafe, ambiguities: [AMB-01, AMB-11, AMB-13, AMB-54]}
  raftkv-maint-quarterly: {document: runbook, section: "Regular Maintenance Tasks > Quarterly", literal: conditional, ambiguities: [AMB-15, AMB-16, AMB-54]}
  raftkv-maint-rollback: {document: runbook, section: "Maintenance > Rollback Procedure", literal: unsafe, ambiguities: [AMB-32, AMB-57]}
  raftkv-maint-rolling-upgrade: {document: runbook, section: "Maintenance > Rolling Upgrade", literal: conditional, ambiguities: [AMB-22, AMB-27, AMB-28, AMB-32, AMB-33, AMB-55, AMB-73]}
  raftkv-maint-weekly: {document: runbook, section: "Regular Maintenance Tasks > Weekly", literal: conditional, ambiguities: [AMB-02, AMB-10, AMB-11]}
  raftkv-mon-grafana-dashboards: {document: runbook, section: "Monitoring > Grafana Dashboards", literal: pass, ambiguities: [AMB-40, AMB-44]}
  raftkv-mon-key-count-capacity: {document: runbook, section: "Monitoring > Metrics Overview", literal: pass, ambiguities: [AMB-40]}
  raftkv-mon-key-queries: {document: runbook, section: "Monitoring > Key Queries", literal: unsafe, ambiguities: [AMB-37, AMB-38, AMB-39, AMB-42]}
  raftkv-mon-prometheus-setup: {document: runbook, section: "Monitoring > Prometheus Setup", literal: pass, ambiguities: [AMB-36, AMB-40]}
  raftkv-oncall-critical-alert-dispatch: {document: runbook, section: "On-Call Runbook > Critical Alerts table", literal: conditional, ambiguities: [AMB-19, AMB-34, AMB-35]}
  raftkv-op-add-node: {document: runbook, section: "Cluster Operations > Add Node to Cluster", literal: conditional, ambiguities: [AMB-17, AMB-22, AMB-23, AMB-24, AMB-28, AMB-59, AMB-72]}
  raftkv-op-health-check-script: {document: runbook, section: "Cluster Operations > Cluster Health Check", literal: unsafe, ambiguities: [AMB-29, AMB-71]}
  raftkv-op-leader-step-down: {document: runbook, section: "Cluster Operations > Leader Election", literal: unsafe, ambiguities: [AMB-22, AMB-27, AMB-65]}
  raftkv-op-remove-node: {document: runbook, section: "Cluster Operations > Remove Node from Cluster", literal: conditional, ambiguities: [AMB-25, AMB-26, AMB-28, AMB-54, AMB-64]}
  raftkv-p1-complete-outage: {document: runbook, section: "Incident Response > P1: Complete Cluster Outage", literal: pass, ambiguities: [AMB-18, AMB-21, AMB-34, AMB-55, AMB-56, AMB-62]}
  raftkv-p1-data-corruption: {document: runbook, section: "Severity Levels", literal: conditional, ambiguities: [AMB-57, AMB-63, AMB-67]}
  raftkv-p1-infrastructure-causes: {document: runbook, section: "P1 step 2", literal: conditional, ambiguities: [AMB-34]}
  raftkv-p2-leader-down: {document: runbook, section: "Incident Response > P2: Leader Down", literal: unsafe, ambiguities: [AMB-22, AMB-27, AMB-55, AMB-64, AMB-65, AMB-66]}
  raftkv-p2-majority-unavailable: {document: runbook, section: "Severity Levels", literal: conditional, ambiguities: [AMB-34, AMB-64]}
  raftkv-p2-no-new-leader: {document: runbook, section: "P2 step 2", literal: pass, ambiguities: [AMB-18, AMB-30, AMB-34]}
  raftkv-p3-follower-down: {document: runbook, section: "Severity Levels", literal: pass, ambiguities: [AMB-22, AMB-34, AMB-55, AMB-59]}
  raftkv-p3-high-latency: {document: runbook, section: "Severity Levels", literal: pass, ambiguities: [AMB-38]}
  raftkv-p4-non-critical-warnings: {document: runbook, section: "Severity Levels", literal: pass, ambiguities: []}
  raftkv-perf-benchmark: {document: runbook, section: "Benchmarking", literal: pass, ambiguities: [AMB-47, AMB-48]}
  raftkv-perf-bottleneck-cpu-compaction: {document: runbook, section: "Identify Performance Bottlenecks > 3 CPU", literal: pass, ambiguities: [AMB-45, AMB-49]}
  raftkv-perf-bottleneck-disk-io: {document: runbook, section: "Identify Performance Bottlenecks > 1 Disk I/O", literal: pass, ambiguities: [AMB-43, AMB-47, AMB-48]}
  raftkv-perf-bottleneck-memory-evictions: {document: runbook, section: "Identify Performance Bottlenecks > 4 Memory", literal: pass, ambiguities: [AMB-44]}
  raftkv-perf-bottleneck-network: {document: runbook, section: "Identify Performance Bottlenecks > 2 Network", literal: pass, ambiguities: [AMB-32]}
  raftkv-perf-check-current: {document: runbook, section: "Performance Tuning > Identify Performance Bottlenecks", literal: pass, ambiguities: [AMB-38, AMB-40, AMB-44]}
  raftkv-restore-cluster-all-nodes: {document: runbook, section: "Restore Procedures > Cluster Restore", literal: pass, ambiguities: [AMB-01, AMB-09, AMB-14, AMB-15, AMB-17, AMB-18, AMB-23, AMB-73]}
  raftkv-restore-single-node: {document: runbook, section: "Restore Procedures > Restore from Snapshot > Single-Node Restore", literal: unsafe, ambiguities: [AMB-01, AMB-05, AMB-11, AMB-12, AMB-13, AMB-67, AMB-73, AMB-56]}
  raftkv-ts-cache: {document: runbook, section: "Troubleshooting > Issue: Low Cache Hit Rate", literal: pass, ambiguities: [AMB-39, AMB-44]}
  raftkv-ts-cache-access-pattern: {document: runbook, section: "Issue: Low Cache Hit Rate > solution 3", literal: pass, ambiguities: []}
  raftkv-ts-cache-add-ttl: {document: runbook, section: "Issue: Low Cache Hit Rate > solution 2", literal: unsafe, ambiguities: [AMB-46, AMB-69]}
  raftkv-ts-cache-too-small: {document: runbook, section: "Issue: Low Cache Hit Rate > solution 1", literal: pass, ambiguities: [AMB-44]}
  raftkv-ts-no-leader: {document: runbook, section: "Troubleshooting > Issue: No Raft Leader Elected", literal: pass, ambiguities: [AMB-21, AMB-30, AMB-31, AMB-34]}
  raftkv-ts-no-leader-clock-skew: {document: runbook, section: "Issue: No Raft Leader Elected > solution 3", literal: unsafe, ambiguities: [AMB-31, AMB-60]}
  raftkv-ts-no-leader-firewall: {document: runbook, section: "Issue: No Raft Leader Elected > solution 1", literal: pass, ambiguities: [AMB-29]}
  raftkv-ts-no-leader-insufficient-nodes: {document: runbook, section: "Issue: No Raft Leader Elected > solution 2", literal: conditional, ambiguities: [AMB-21, AMB-30]}
  raftkv-ts-no-leader-network-partition: {document: runbook, section: "Issue: No Raft Leader Elected > solution 1", literal: pass, ambiguities: [AMB-24, AMB-64, AMB-65]}
  raftkv-ts-no-leader-restart-cluster: {document: runbook, section: "Issue: No Raft Leader Elected > solution 4", literal: pass, ambiguities: [AMB-18, AMB-21, AMB-22, AMB-55]}
  raftkv-ts-service-wont-start: {document: runbook, section: "Troubleshooting > Issue: Service Won't Start", literal: pass, ambiguities: [AMB-22, AMB-51, AMB-55, AMB-67]}
  raftkv-ts-service-wont-start-invalid-config: {document: runbook, section: "Issue: Service Won't Start > cause 3", literal: conditional, ambiguities: [AMB-51]}
  raftkv-ts-service-wont-start-missing-jwt-secret: {document: runbook, section: "Issue: Service Won't Start > cause 4", literal: pass, ambiguities: [AMB-52]}
  raftkv-ts-service-wont-start-permission: {document: runbook, section: "Issue: Service Won't Start > cause 2", literal: conditional, ambiguities: [AMB-53]}
  raftkv-ts-service-wont-start-port-in-use: {document: runbook, section: "Issue: Service Won't Start > cause 1", literal: pass, ambiguities: [AMB-55]}
  raftkv-ts-wal: {document: runbook, section: "Troubleshooting > Issue: WAL Growing Unbounded", literal: pass, ambiguities: [AMB-03, AMB-19, AMB-40, AMB-43]}
  raftkv-ts-wal-compaction-disabled: {document: runbook, section: "Issue: WAL Growing Unbounded > solution 1", literal: pass, ambiguities: [AMB-43]}
  raftkv-ts-wal-interval-too-large: {document: runbook, section: "Issue: WAL Growing Unbounded > solution 3", literal: pass, ambiguities: [AMB-45]}
  raftkv-ts-wal-no-recent-snapshot: {document: runbook, section: "Issue: WAL Growing Unbounded > solution 2", literal: pass, ambiguities: [AMB-03, AMB-43]}
  raftkv-ts-wal-snapshot-creation-failing: {document: runbook, section: "Issue: WAL Growing Unbounded > solution 4", literal: pass, ambiguities: [AMB-19, AMB-61]}
  raftkv-ts-write-latency: {document: runbook, section: "Troubleshooting > Issue: High Write Latency", literal: pass, ambiguities: [AMB-38, AMB-43, AMB-45, AMB-47]}
  raftkv-ts-write-latency-batching-off: {document: runbook, section: "Issue: High Write Latency > solution 1", literal: pass, ambiguities: [AMB-43, AMB-47]}
  raftkv-ts-write-latency-failing-disk: {document: runbook, section: "Issue: High Write Latency > solution 4", literal: conditional, ambiguities: [AMB-57, AMB-24]}
  raftkv-ts-write-latency-slow-disk: {document: runbook, section: "Issue: High Write Latency > solution 2", literal: pass, ambiguities: [AMB-06, AMB-22]}
  raftkv-ts-write-latency-snapshot-too-frequent: {document: runbook, section: "Issue: High Write Latency > solution 3", literal: pass, ambiguities: [AMB-45]}
  raftkv-tune-lru-cache: {document: runbook, section: "Tuning Parameters > LRU Cache", literal: pass, ambiguities: [AMB-44, AMB-46, AMB-69]}
  raftkv-tune-resource-limits: {document: runbook, section: "Tuning Parameters > Resource Limits", literal: conditional, ambiguities: [AMB-22, AMB-49, AMB-50]}
  raftkv-tune-snapshot-frequency: {document: runbook, section: "Tuning Parameters > Snapshot Frequency", literal: pass, ambiguities: [AMB-43, AMB-45, AMB-58]}
  raftkv-tune-wal-batching: {document: runbook, section: "Tuning Parameters > WAL Batching", literal: conditional, ambiguities: [AMB-43, AMB-47, AMB-48, AMB-68]}
  raftkv-tune-wal-compaction: {document: runbook, section: "Tuning Parameters > WAL Compaction", literal: pass, ambiguities: [AMB-43, AMB-67]}
