# The section of each procedure in the two operations documents, the predicted result of following it as written, and the
# ambiguities that concern it. `firedrill explain` prints it.
documents:
  runbook: Kimberlite's Operational Runbook
  troubleshooting: Kimberlite's Troubleshooting guide
sections:
  dbg-cpu-profile: {document: troubleshooting, section: "Advanced Debugging > Profile CPU Usage", lines: "311-320", literal: conditional, ambiguities: [AMB-PERF-LOAD]}
  dbg-logging-permanent: {document: troubleshooting, section: "Advanced Debugging > Enable Debug Logging", lines: "293-301", literal: conditional, ambiguities: [AMB-RUST-LOG, AMB-RESTART-TO-DEBUG]}
  dbg-logging-temporary: {document: troubleshooting, section: "Advanced Debugging > Enable Debug Logging", lines: "293-301", literal: noop, ambiguities: [AMB-RUST-LOG]}
  dbg-memory-heaptrack: {document: troubleshooting, section: "Advanced Debugging > Analyze Memory Usage", lines: "322-328", literal: unsafe, ambiguities: [AMB-HEAPTRACK]}
  dbg-memory-ps: {document: troubleshooting, section: "Advanced Debugging > Analyze Memory Usage", lines: "322-328", literal: pass}
  dbg-packets-capture: {document: troubleshooting, section: "Advanced Debugging > Capture Packet Traces", lines: "303-309", literal: conditional, ambiguities: [AMB-PORT-7001, AMB-PCAP]}
  esc-gates-conflict: {document: runbook, section: "Escalation Paths > When to Escalate", lines: "686-697", literal: conditional, ambiguities: [AMB-ESCALATION-CONFLICT]}
  esc-gates-met: {document: runbook, section: "Escalation Paths > When to Escalate", lines: "686-697", literal: pass}
  esc-gates-missed: {document: runbook, section: "Escalation Paths > When to Escalate", lines: "686-697", literal: pass}
  esc-template-restart: {document: runbook, section: "Escalation Paths > Escalation Template", lines: "699-726", literal: conditional, ambiguities: [AMB-TOTAL-RESTART, AMB-AMNESIA, AMB-TEMPLATE]}
  help-bug-report-generated: {document: troubleshooting, section: "Getting Help > Report a Bug", lines: "404-416", literal: pass}
  help-bundle-collect: {document: troubleshooting, section: "Getting Help > Collect Diagnostic Bundle", lines: "384-395", literal: conditional, ambiguities: [AMB-BUNDLE-SECRETS, AMB-TMP-EVIDENCE]}
  help-support-token-issue: {document: troubleshooting, section: "Getting Help > Enable Support Access", lines: "397-402", literal: conditional, ambiguities: [AMB-TOKEN]}
  ir-p0-quorum-available: {document: runbook, section: "Incident Response Procedures > P0: Critical - Service Down / Data Loss Risk", lines: "50-96", literal: conditional, ambiguities: [AMB-P0-TRIAGE, AMB-TMP-EVIDENCE]}
  ir-p0-quorum-lost: {document: runbook, section: "Incident Response Procedures > P0: Critical - Service Down / Data Loss Risk", lines: "50-96", literal: underspecified, ambiguities: [AMB-P0-TRIAGE, AMB-ESCALATION-CONFLICT]}
  ir-p1-cpu: {document: runbook, section: "Incident Response Procedures > P1: High - Performance Degradation", lines: "98-135", literal: conditional, ambiguities: [AMB-P1-HOURS]}
  ir-p1-disk: {document: runbook, section: "Incident Response Procedures > P1: High - Performance Degradation", lines: "98-135", literal: conditional, ambiguities: [AMB-P1-HOURS]}
  ir-p1-memory: {document: runbook, section: "Incident Response Procedures > P1: High - Performance Degradation", lines: "98-135", literal: underspecified, ambiguities: [AMB-MEMORY-NO-FIX]}
  ir-p1-network: {document: runbook, section: "Incident Response Procedures > P1: High - Performance Degradation", lines: "98-135", literal: conditional, ambiguities: [AMB-P1-HOURS]}
  ir-p1-not-improving: {document: runbook, section: "Incident Response Procedures > P1: High - Performance Degradation", lines: "98-135", literal: pass}
  ir-p2-quick-fix: {document: runbook, section: "Incident Response Procedures > P2: Medium - Non-Critical Issues", lines: "137-161", literal: conditional, ambiguities: [AMB-P2-RESTART, AMB-SINGLE-DOWN-P2]}
  ir-p2-schedule: {document: runbook, section: "Incident Response Procedures > P2: Medium - Non-Critical Issues", lines: "137-161", literal: conditional, ambiguities: [AMB-SINGLE-DOWN-P2]}
  perf-latency-cpu-patterns: {document: runbook, section: "Performance Troubleshooting > High Commit Latency (p99 > 100ms)", lines: "519-566", literal: conditional}
  perf-latency-cpu-queries: {document: runbook, section: "Performance Troubleshooting > High Commit Latency (p99 > 100ms)", lines: "519-566", literal: pass}
  perf-latency-cpu-scale: {document: runbook, section: "Performance Troubleshooting > High Commit Latency (p99 > 100ms)", lines: "519-566", literal: underspecified}
  perf-latency-disk-competing: {document: runbook, section: "Performance Troubleshooting > High Commit Latency (p99 > 100ms)", lines: "519-566", literal: conditional, ambiguities: [AMB-TREE-NO-ACTION]}
  perf-latency-disk-faster: {document: runbook, section: "Performance Troubleshooting > High Commit Latency (p99 > 100ms)", lines: "519-566", literal: underspecified, ambiguities: [AMB-AMNESIA]}
  perf-latency-disk-queue: {document: runbook, section: "Performance Troubleshooting > High Commit Latency (p99 > 100ms)", lines: "519-566", literal: conditional, ambiguities: [AMB-TREE-NO-ACTION]}
  perf-latency-network-loss: {document: runbook, section: "Performance Troubleshooting > High Commit Latency (p99 > 100ms)", lines: "519-566", literal: conditional, ambiguities: [AMB-TREE-NO-ACTION]}
  perf-latency-network-placement: {document: runbook, section: "Performance Troubleshooting > High Commit Latency (p99 > 100ms)", lines: "519-566", literal: conditional, ambiguities: [AMB-PLACEMENT]}
  perf-latency-network-switch: {document: runbook, section: "Performance Troubleshooting > High Commit Latency (p99 > 100ms)", lines: "519-566", literal: conditional, ambiguities: [AMB-RTT-BANDS]}
  perf-latency-no-branch: {document: runbook, section: "Performance Troubleshooting > High Commit Latency (p99 > 100ms)", lines: "519-566", literal: underspecified, ambiguities: [AMB-TREE-NO-LEAF]}
  perf-latency-qf1-batch-100: {document: runbook, section: "Performance Troubleshooting > High Commit Latency (p99 > 100ms)", lines: "519-566", literal: conditional, ambiguities: [AMB-BATCH-TUG, AMB-BATCH-UNITS]}
  perf-latency-qf2-heartbeat-50: {document: runbook, section: "Performance Troubleshooting > High Commit Latency (p99 > 100ms)", lines: "519-566", literal: conditional, ambiguities: [AMB-HEARTBEAT-LATENCY]}
  perf-latency-qf3-slow-queries: {document: runbook, section: "Performance Troubleshooting > High Commit Latency (p99 > 100ms)", lines: "519-566", literal: pass}
  perf-latency-quorum-reduce: {document: runbook, section: "Performance Troubleshooting > High Commit Latency (p99 > 100ms)", lines: "519-566", literal: rejected, ambiguities: [AMB-REMOVE-EVEN]}
  perf-throughput-batch-1000: {document: runbook, section: "Performance Troubleshooting > Low Throughput (< 10K ops/sec)", lines: "568-604", literal: conditional, ambiguities: [AMB-BATCH-TUG, AMB-BATCH-UNITS]}
  perf-throughput-cpu: {document: runbook, section: "Performance Troubleshooting > Low Throughput (< 10K ops/sec)", lines: "568-604", literal: underspecified, ambiguities: [AMB-TREE-NO-ACTION]}
  perf-throughput-disk: {document: runbook, section: "Performance Troubleshooting > Low Throughput (< 10K ops/sec)", lines: "568-604", literal: underspecified, ambiguities: [AMB-TREE-NO-ACTION, AMB-AWAIT-BANDS]}
  perf-throughput-network: {document: runbook, section: "Performance Troubleshooting > Low Throughput (< 10K ops/sec)", lines: "568-604", literal: underspecified, ambiguities: [AMB-TREE-NO-ACTION]}
  perf-throughput-qf1-batching: {document: runbook, section: "Performance Troubleshooting > Low Throughput (< 10K ops/sec)", lines: "568-604", literal: pass}
  perf-throughput-qf2-offpeak: {document: runbook, section: "Performance Troubleshooting > Low Throughput (< 10K ops/sec)", lines: "568-604", literal: unsafe, ambiguities: [AMB-OFFPEAK]}
  perf-throughput-qf3-standby: {document: runbook, section: "Performance Troubleshooting > Low Throughput (< 10K ops/sec)", lines: "568-604", literal: conditional, ambiguities: [AMB-STANDBY-FRESH, AMB-CATCHUP-LOAD]}
  perf-throughput-serialisation: {document: runbook, section: "Performance Troubleshooting > Low Throughput (< 10K ops/sec)", lines: "568-604", literal: underspecified, ambiguities: [AMB-PROFILE-LEADER]}
  pir-template-generated: {document: runbook, section: "Post-Incident Review > RCA Template", lines: "730-767", literal: pass}
  rca-compaction-manual-compact: {document: runbook, section: "Post-Incident Review > RCA Template", lines: "730-767", literal: conditional, ambiguities: [AMB-85-VS-800GB, AMB-COMPACT-IOPS, AMB-RCA-CAUSE]}
  rca-compaction-region-lost-during: {document: runbook, section: "Post-Incident Review > RCA Template", lines: "730-767", literal: unsafe, ambiguities: [AMB-FAILOVER-LAG, AMB-LAG-ELIGIBILITY]}
  rca-compaction-with-automation: {document: runbook, section: "Post-Incident Review > RCA Template", lines: "730-767", literal: conditional, ambiguities: [AMB-85-VS-800GB]}
  rec-corruption-follower-while-one-down: {document: troubleshooting, section: "Recovery Procedures > Recovering from Corruption", lines: "332-362", literal: unsafe, ambiguities: [AMB-WIPE-FOLLOWER]}
  rec-corruption-follower: {document: troubleshooting, section: "Recovery Procedures > Recovering from Corruption", lines: "332-362", literal: unsafe, ambiguities: [AMB-WIPE-FOLLOWER, AMB-WIPE-METADATA, AMB-WIPE-EVIDENCE]}
  rec-corruption-leader: {document: troubleshooting, section: "Recovery Procedures > Recovering from Corruption", lines: "332-362", literal: unsafe, ambiguities: [AMB-CORRUPT-BRANCH, AMB-RSYNC, AMB-RESTORE-SAME-ID]}
  rec-corruption-quorum-lost: {document: troubleshooting, section: "Recovery Procedures > Recovering from Corruption", lines: "332-362", literal: unsafe, ambiguities: [AMB-RSYNC, AMB-RESTORE-SAME-ID, AMB-RESTORE-CLIENTS]}
  rec-corruption-verify-clean: {document: troubleshooting, section: "Recovery Procedures > Recovering from Corruption", lines: "332-362", literal: underspecified, ambiguities: [AMB-VERIFY-CLEAN]}
  rec-quorum-force-leader-permanent: {document: troubleshooting, section: "Recovery Procedures > Recovering from Quorum Loss", lines: "364-380", literal: unsafe, ambiguities: [AMB-FORCE-CHOICE, AMB-FORCE-NO-EPOCH, AMB-REUSE-ID, AMB-FORCE-QUORUM-OF-EMPTY, AMB-FORCE-APPROVAL]}
  rec-quorum-force-leader-they-come-back: {document: troubleshooting, section: "Recovery Procedures > Recovering from Quorum Loss", lines: "364-380", literal: unsafe, ambiguities: [AMB-FORCE-NO-EPOCH]}
  rec-quorum-force-leader-wrong-survivor: {document: troubleshooting, section: "Recovery Procedures > Recovering from Quorum Loss", lines: "364-380", literal: unsafe, ambiguities: [AMB-FORCE-CHOICE]}
  scn1-a-kubernetes: {document: runbook, section: "Common Failure Scenarios > Scenario 1: Replica Crash / Unresponsive", lines: "167-223", literal: conditional, ambiguities: [AMB-AMNESIA, AMB-K8S-PVC]}
  scn1-a-systemd: {document: runbook, section: "Common Failure Scenarios > Scenario 1: Replica Crash / Unresponsive", lines: "167-223", literal: conditional, ambiguities: [AMB-AMNESIA, AMB-WRONG-HOST, AMB-NO-TIMEOUT-WATCH]}
  scn1-b-verify-clean: {document: runbook, section: "Common Failure Scenarios > Scenario 1: Replica Crash / Unresponsive", lines: "167-223", literal: underspecified, ambiguities: [AMB-VERIFY-CLEAN]}
  scn1-b-verify-corrupt: {document: runbook, section: "Common Failure Scenarios > Scenario 1: Replica Crash / Unresponsive", lines: "167-223", literal: unsafe, ambiguities: [AMB-RESTORE-SAME-ID, AMB-RESTORE-LATEST, AMB-CORRUPTION-ESCALATION]}
  scn1-c-replace: {document: runbook, section: "Common Failure Scenarios > Scenario 1: Replica Crash / Unresponsive", lines: "167-223", literal: rejected, ambiguities: [AMB-REMOVE-EVEN, AMB-REUSE-ID, AMB-NO-LEARNER]}
  scn2-a-partition: {document: runbook, section: "Common Failure Scenarios > Scenario 2: Quorum Lost (All Replicas Down)", lines: "225-285", literal: conditional, ambiguities: [AMB-TOTAL-RESTART]}
  scn2-a-restart-all: {document: runbook, section: "Common Failure Scenarios > Scenario 2: Quorum Lost (All Replicas Down)", lines: "225-285", literal: underspecified, ambiguities: [AMB-TOTAL-RESTART, AMB-AMNESIA, AMB-READ-ONE]}
  scn2-b-dr-failover: {document: runbook, section: "Common Failure Scenarios > Scenario 2: Quorum Lost (All Replicas Down)", lines: "225-285", literal: unsafe, ambiguities: [AMB-FAILOVER-FENCE, AMB-FAILOVER-LAG, AMB-STANDBY-FRESH, AMB-SINGLE-VOTER-DR, AMB-DNS, AMB-FAILBACK, AMB-JOINT-IMPOSSIBLE]}
  scn2-c-restore-backup: {document: runbook, section: "Common Failure Scenarios > Scenario 2: Quorum Lost (All Replicas Down)", lines: "225-285", literal: conditional, ambiguities: [AMB-RESTORE-BEFORE-STANDBY, AMB-RESTORE-CLIENTS, AMB-RESTORE-PARTIAL, AMB-BACKUP-AGE]}
  scn3-clock: {document: runbook, section: "Common Failure Scenarios > Scenario 3: View Change Storm (Rapid Leader Elections)", lines: "287-342", literal: conditional, ambiguities: [AMB-CLOCK-CAUSE, AMB-CHRONY-ALL, AMB-CLOCK-BANDS]}
  scn3-network: {document: runbook, section: "Common Failure Scenarios > Scenario 3: View Change Storm (Rapid Leader Elections)", lines: "287-342", literal: conditional, ambiguities: [AMB-ELECTION-2000, AMB-CONFIG-DURING-STORM, AMB-RTT-BANDS]}
  scn3-persistent: {document: runbook, section: "Common Failure Scenarios > Scenario 3: View Change Storm (Rapid Leader Elections)", lines: "287-342", literal: conditional, ambiguities: [AMB-ISOLATE-REMOVE, AMB-ISOLATE-QUORUM, AMB-REMOVE-EVEN, AMB-REJOIN-MISSING]}
  scn4-cpu-add-standbys: {document: runbook, section: "Common Failure Scenarios > Scenario 4: High Replication Lag", lines: "344-402", literal: conditional, ambiguities: [AMB-STANDBY-FRESH, AMB-CATCHUP-LOAD]}
  scn4-cpu-scale-up: {document: runbook, section: "Common Failure Scenarios > Scenario 4: High Replication Lag", lines: "344-402", literal: underspecified}
  scn4-disk-compact: {document: runbook, section: "Common Failure Scenarios > Scenario 4: High Replication Lag", lines: "344-402", literal: conditional, ambiguities: [AMB-COMPACT-IOPS, AMB-COMPACT-WHICH]}
  scn4-disk-iops: {document: runbook, section: "Common Failure Scenarios > Scenario 4: High Replication Lag", lines: "344-402", literal: conditional, ambiguities: [AMB-VOLUME-ID, AMB-MODIFY-COOLDOWN]}
  scn4-disk-kill-query: {document: runbook, section: "Common Failure Scenarios > Scenario 4: High Replication Lag", lines: "344-402", literal: pass}
  scn4-emergency-isolate: {document: runbook, section: "Common Failure Scenarios > Scenario 4: High Replication Lag", lines: "344-402", literal: conditional, ambiguities: [AMB-ISOLATE-REMOVE, AMB-ISOLATE-QUORUM, AMB-REJOIN-MISSING]}
  scn4-network-saturation: {document: runbook, section: "Common Failure Scenarios > Scenario 4: High Replication Lag", lines: "344-402", literal: underspecified, ambiguities: [AMB-NET-NO-ACTION]}
  scn4-network-throttle: {document: runbook, section: "Common Failure Scenarios > Scenario 4: High Replication Lag", lines: "344-402", literal: conditional, ambiguities: [AMB-TEMP-NO-REVERT]}
  scn5-full: {document: runbook, section: "Common Failure Scenarios > Scenario 5: Assertion Failure (Formal Verification Violation)", lines: "404-465", literal: rejected, ambiguities: [AMB-REMOVE-EVEN, AMB-ISOLATE-DEAD, AMB-AUTO-RESTART, AMB-KANI, AMB-RESTORE-SAME-ID, AMB-REJOIN-MISSING]}
  scn5-poison-op: {document: runbook, section: "Common Failure Scenarios > Scenario 5: Assertion Failure (Formal Verification Violation)", lines: "404-465", literal: underspecified, ambiguities: [AMB-POISON-OP]}
  scn6-a-compact: {document: runbook, section: "Common Failure Scenarios > Scenario 6: Disk Full", lines: "467-513", literal: conditional, ambiguities: [AMB-COMPACT-SPACE, AMB-COMPACT-AUDIT, AMB-COMPACT-LAGGARD]}
  scn6-auto-compaction: {document: runbook, section: "Common Failure Scenarios > Scenario 6: Disk Full", lines: "467-513", literal: conditional, ambiguities: [AMB-85-VS-800GB, AMB-OFFPEAK]}
  scn6-b-grow-disk: {document: runbook, section: "Common Failure Scenarios > Scenario 6: Disk Full", lines: "467-513", literal: conditional, ambiguities: [AMB-VOLUME-ID, AMB-RESIZE2FS, AMB-MODIFY-COOLDOWN]}
  scn6-c-delete-backups: {document: runbook, section: "Common Failure Scenarios > Scenario 6: Disk Full", lines: "467-513", literal: unsafe, ambiguities: [AMB-DELETE-BACKUPS]}
  scn6-d-archive: {document: runbook, section: "Common Failure Scenarios > Scenario 6: Disk Full", lines: "467-513", literal: conditional, ambiguities: [AMB-ARCHIVE-ONE-REPLICA]}
  scn6-escalating-usage: {document: runbook, section: "Common Failure Scenarios > Scenario 6: Disk Full", lines: "467-513", literal: conditional, ambiguities: [AMB-DISK-LADDER]}
  ts-quick-faulty: {document: troubleshooting, section: "Quick Diagnostic Commands", lines: "9-21", literal: conditional, ambiguities: [AMB-STATUS-ENDPOINT, AMB-SHOW-CONFIG]}
  ts-quick-healthy: {document: troubleshooting, section: "Quick Diagnostic Commands", lines: "9-21", literal: pass}
  ts1-cause1-partition: {document: troubleshooting, section: "Common Issues > Issue 1: Cluster Has No Leader", lines: "25-78", literal: conditional, ambiguities: [AMB-PORT-7001, AMB-NC-ONE-WAY]}
  ts1-cause2-clock: {document: troubleshooting, section: "Common Issues > Issue 1: Cluster Has No Leader", lines: "25-78", literal: conditional, ambiguities: [AMB-DATE-SECONDS, AMB-CLOCK-CAUSE]}
  ts1-cause3-quorum: {document: troubleshooting, section: "Common Issues > Issue 1: Cluster Has No Leader", lines: "25-78", literal: conditional, ambiguities: [AMB-TOTAL-RESTART, AMB-AMNESIA, AMB-START-EMPTY]}
  ts1-cause4-corrupt: {document: troubleshooting, section: "Common Issues > Issue 1: Cluster Has No Leader", lines: "25-78", literal: unsafe, ambiguities: [AMB-CORRUPT-BRANCH, AMB-WIPE-FOLLOWER]}
  ts2-cause1-slow-disk: {document: troubleshooting, section: "Common Issues > Issue 2: High Write Latency", lines: "80-129", literal: conditional, ambiguities: [AMB-DD-LIVE, AMB-AMNESIA]}
  ts2-cause2-disk-full: {document: troubleshooting, section: "Common Issues > Issue 2: High Write Latency", lines: "80-129", literal: conditional, ambiguities: [AMB-FULL-IS-LATENCY, AMB-COMPACT-SPACE]}
  ts2-cause3-network: {document: troubleshooting, section: "Common Issues > Issue 2: High Write Latency", lines: "80-129", literal: unsafe, ambiguities: [AMB-SAME-AZ]}
  ts2-cause4-cpu: {document: troubleshooting, section: "Common Issues > Issue 2: High Write Latency", lines: "80-129", literal: conditional, ambiguities: [AMB-ADD-NODES]}
  ts3-cause1-query-load: {document: troubleshooting, section: "Common Issues > Issue 3: Projection Lag Growing", lines: "131-173", literal: conditional, ambiguities: [AMB-REQUESTS-RATE]}
  ts3-cause2-slow-queries: {document: troubleshooting, section: "Common Issues > Issue 3: Projection Lag Growing", lines: "131-173", literal: conditional, ambiguities: [AMB-SORT-K4]}
  ts3-cause3-cpu: {document: troubleshooting, section: "Common Issues > Issue 3: Projection Lag Growing", lines: "131-173", literal: conditional}
  ts4-cause1-network: {document: troubleshooting, section: "Common Issues > Issue 4: Frequent View Changes", lines: "175-216", literal: conditional, ambiguities: [AMB-PING-VANTAGE]}
  ts4-cause2-pauses: {document: troubleshooting, section: "Common Issues > Issue 4: Frequent View Changes", lines: "175-216", literal: conditional, ambiguities: [AMB-ELECTION-2000, AMB-PERF-LOAD]}
  ts4-cause3-overload: {document: troubleshooting, section: "Common Issues > Issue 4: Frequent View Changes", lines: "175-216", literal: conditional, ambiguities: [AMB-ADD-NODES, AMB-NODE1-LEADER]}
  ts5-cause1-cluster-name: {document: troubleshooting, section: "Common Issues > Issue 5: Node Won't Join Cluster", lines: "218-254", literal: conditional, ambiguities: [AMB-JOIN-PATH]}
  ts5-cause2-node-id: {document: troubleshooting, section: "Common Issues > Issue 5: Node Won't Join Cluster", lines: "218-254", literal: underspecified, ambiguities: [AMB-REUSE-ID, AMB-JOIN-PATH]}
  ts5-cause3-tls: {document: troubleshooting, section: "Common Issues > Issue 5: Node Won't Join Cluster", lines: "218-254", literal: underspecified, ambiguities: [AMB-JOIN-PATH]}
  ts5-unlisted-even: {document: troubleshooting, section: "Common Issues > Issue 5: Node Won't Join Cluster", lines: "218-254", literal: underspecified, ambiguities: [AMB-REMOVE-EVEN]}
  ts6-cause1-disk: {document: troubleshooting, section: "Common Issues > Issue 6: Data Corruption Detected", lines: "256-289", literal: unsafe, ambiguities: [AMB-WIPE-FOLLOWER, AMB-CORRUPT-BRANCH, AMB-SMART-DEVICE, AMB-CORRUPTION-ESCALATION]}
  ts6-cause2-torn-write: {document: troubleshooting, section: "Common Issues > Issue 6: Data Corruption Detected", lines: "256-289", literal: underspecified, ambiguities: [AMB-TORN-NO-STEPS]}
  ts6-cause3-kernel: {document: troubleshooting, section: "Common Issues > Issue 6: Data Corruption Detected", lines: "256-289", literal: underspecified, ambiguities: [AMB-KERNEL-REPAIR]}
  upg-rollback-after-activation: {document: runbook, section: "Upgrade Procedures > Rolling Upgrade (Zero Downtime) > Rollback Procedure", lines: "667-682", literal: unsafe, ambiguities: [AMB-ROLLBACK-FORMAT]}
  upg-rollback-before-activation: {document: runbook, section: "Upgrade Procedures > Rolling Upgrade (Zero Downtime) > Rollback Procedure", lines: "667-682", literal: unsafe, ambiguities: [AMB-SET-IMAGE-ALL, AMB-SLEEP-VS-HEALTH]}
  upg-rolling-abort-mid: {document: runbook, section: "Upgrade Procedures > Rolling Upgrade (Zero Downtime)", lines: "608-665", literal: underspecified, ambiguities: [AMB-NO-TIMEOUT-WATCH, AMB-SLEEP-VS-HEALTH]}
  upg-rolling-docker: {document: runbook, section: "Upgrade Procedures > Rolling Upgrade (Zero Downtime)", lines: "608-665", literal: noop, ambiguities: [AMB-DOCKER-TAG]}
  upg-rolling-kubernetes: {document: runbook, section: "Upgrade Procedures > Rolling Upgrade (Zero Downtime)", lines: "608-665", literal: unsafe, ambiguities: [AMB-SET-IMAGE-ALL, AMB-READINESS-NOT-HEALTH, AMB-SLEEP-VS-HEALTH, AMB-ROLLOUT-NAMESPACE, AMB-PRIMARY-LAST, AMB-CLUSTER-VERSION-MIN]}
  upg-rolling-prereq-fail: {document: runbook, section: "Upgrade Procedures > Rolling Upgrade (Zero Downtime)", lines: "608-665", literal: conditional, ambiguities: [AMB-NO-LAG-NUMBER]}
