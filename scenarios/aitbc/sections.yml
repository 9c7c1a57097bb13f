# Where each procedure stands in the runbooks, and the ambiguities that it touches. `firedrill explain` prints it.
documents:
  runbooks: AITBC's Incident Runbooks
sections:
  blockchain-node-overload: {document: runbooks, section: "High CPU or memory", ambiguities: [amb-scale-consensus-nodes, amb-same-proposer-invisible, amb-quorum-after-scale-down, amb-mempool-loss, amb-block-alerts-blind, amb-pbft-arithmetic]}
  coordinator-all-pods-killed: {document: runbooks, section: "Coordinator API outage", ambiguities: [amb-inflight-claim, amb-result-not-retried, amb-post-not-idempotent, amb-chaos-coordinator-test, amb-restart-then-undo, amb-verify-jobs-405, amb-late-result-overwrites, amb-error-rate-alert-blind, amb-escalation-after-target]}
  coordinator-crashloop-bad-release: {document: runbooks, section: "Coordinator API outage", ambiguities: [amb-restart-then-undo, amb-rollback-schema, amb-logs-one-pod, amb-backoff-exceeds-mttr]}
  coordinator-database-unreachable: {document: runbooks, section: "Coordinator API outage", ambiguities: [amb-health-is-static, amb-verify-jobs-405, amb-nc-is-not-sql]}
  coordinator-pods-stuck: {document: runbooks, section: "Coordinator API outage", ambiguities: [amb-force-delete-all, amb-inflight-claim, amb-health-is-static, amb-late-result-overwrites]}
  coordinator-redis-unreachable: {document: runbooks, section: "Coordinator API outage", ambiguities: [amb-redis-egress-blocked, amb-redis-memory-fallback]}
  coordinator-resource-starved: {document: runbooks, section: "Coordinator API outage", ambiguities: [amb-scale-is-absolute, amb-claim-race, amb-scale-exhausts-db, amb-health-is-static]}
  cpu-saturation-coordinator: {document: runbooks, section: "High CPU or memory", ambiguities: [amb-scale-is-absolute, amb-patch-wrong-container, amb-scale-exhausts-db, amb-cpu-alert-too-late, amb-error-rate-alert-blind]}
  database-connection-blocked: {document: runbooks, section: "Database failure", ambiguities: [amb-health-is-static, amb-pg-isready-local, amb-post-not-idempotent, amb-chaos-database-test, amb-escalation-after-target]}
  database-connections-exhausted: {document: runbooks, section: "Database failure", ambiguities: [amb-kill-idle-misses, amb-scale-exhausts-db]}
  database-crashed: {document: runbooks, section: "Database failure", ambiguities: [amb-rolling-restart-of-database, amb-postgres-is-statefulset]}
  database-high-latency: {document: runbooks, section: "Database failure", ambiguities: [amb-health-is-static, amb-claim-race]}
  database-long-running-queries: {document: runbooks, section: "Database failure", ambiguities: [amb-select1-proves-little, amb-kill-idle-misses]}
  database-primary-lost-failover: {document: runbooks, section: "Database failure", ambiguities: [amb-promote-lagging, amb-promote-split-brain, amb-promote-service-not-moved, amb-replay-timestamp-is-not-lag, amb-backup-never-works]}
  database-replica-lagging: {document: runbooks, section: "Database failure", ambiguities: [amb-replay-timestamp-is-not-lag, amb-promote-lagging]}
  memory-leak-oom: {document: runbooks, section: "High CPU or memory", ambiguities: [amb-dmesg-on-workstation, amb-patch-wrong-container, amb-restart-hides-leak, amb-inflight-claim]}
  node-pressure-eviction: {document: runbooks, section: "High CPU or memory", ambiguities: [amb-scale-is-absolute, amb-ephemeral-chain, amb-scale-into-full-node]}
  partition-dns-failure: {document: runbooks, section: "Network partition", ambiguities: [amb-restart-makes-it-worse, amb-nslookup-proves-little]}
  partition-iptables-split: {document: runbooks, section: "Network partition", ambiguities: [amb-iptables-flush, amb-one-way-partition, amb-fork-never-heals, amb-height-is-not-convergence, amb-endpoints-missing, amb-delete-all-consensus-pods, amb-same-proposer-invisible, amb-chaos-network-test, amb-stale-rule-ip-reuse, amb-block-alerts-blind, amb-pbft-arithmetic, amb-escalation-after-target]}
  partition-lost-peering: {document: runbooks, section: "Network partition", ambiguities: [amb-delete-all-consensus-pods, amb-ephemeral-chain, amb-height-is-not-convergence, amb-block-alerts-blind]}
  partition-network-policy: {document: runbooks, section: "Network partition", ambiguities: [amb-no-step-for-policy, amb-iptables-flush, amb-endpoints-missing]}
  redis-connections-exhausted: {document: runbooks, section: "Redis failure", ambiguities: [amb-redis-scale-3, amb-redis-ping-proves-little]}
  redis-down: {document: runbooks, section: "Redis failure", ambiguities: [amb-redis-restart-loss, amb-pubsub-gap, amb-redis-hard-dependency, amb-redis-egress-blocked, amb-escalation-after-target]}
  redis-large-keys: {document: runbooks, section: "Redis failure", ambiguities: [amb-clear-expired-keys]}
  redis-memory-pressure: {document: runbooks, section: "Redis failure", ambiguities: [amb-clear-expired-keys, amb-pipe-runs-locally, amb-redis-ping-proves-little]}
  storage-log-growth: {document: runbooks, section: "Storage issues", ambiguities: [amb-truncate-logs, amb-delete-open-files, amb-host-or-node]}
  storage-node-images: {document: runbooks, section: "Storage issues", ambiguities: [amb-prune-kills-rollback, amb-host-or-node]}
  storage-postgres-volume-full: {document: runbooks, section: "Storage issues", ambiguities: [amb-pvc-shrink, amb-restart-on-full-disk, amb-select1-proves-little, amb-delete-wal]}
  storage-retention-missing: {document: runbooks, section: "Storage issues", ambiguities: [amb-cronjob-does-not-exist, amb-backup-never-works]}
