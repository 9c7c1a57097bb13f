# Where each procedure stands in the runbooks, and the ambiguities that it touches. `firedrill explain` prints it.
documents:
  runbooks: the offload pipeline's Operational Runbooks
sections:
  lag-data-volume-spike: {document: runbooks, section: "Runbook 2, scenario 3 (high lag)", ambiguities: [amb-oom-spiral, amb-interval-direction]}
  lag-manual-catch-up: {document: runbooks, section: "Runbook 2, scenario 4 (high lag)", ambiguities: [amb-manual-run-concurrent, amb-stale-writer, amb-oom-spiral]}
  lag-scheduler-skipping-cycles: {document: runbooks, section: "Runbook 2, scenario 1 (high lag)", ambiguities: [amb-hung-or-slow, amb-orphan-after-kill, amb-late-runs]}
  lag-watermark-not-updating: {document: runbooks, section: "Runbook 2, scenario 2 (high lag)", ambiguities: [amb-manual-watermark, amb-update-error-swallowed, amb-independent-maxima, amb-schema-mismatch, amb-success-zero-rows]}
  offload-failure-clickhouse-connectivity: {document: runbooks, section: "Runbook 1, scenario 2 (offload failure)", ambiguities: [amb-network-name, amb-manual-run-concurrent, amb-late-data]}
  offload-failure-scheduler-not-running: {document: runbooks, section: "Runbook 1, scenario 1 (offload failure)", ambiguities: [amb-late-runs, amb-orphan-after-kill, amb-two-schedulers]}
  offload-failure-spark-job: {document: runbooks, section: "Runbook 1, scenario 3 (offload failure)", ambiguities: [amb-oom-spiral, amb-commit-watermark-gap, amb-claimed-dedup]}
  offload-failure-timeout: {document: runbooks, section: "Runbook 1, scenario 5 (offload failure)", ambiguities: [amb-timeout-orphan, amb-stale-writer]}
  offload-failure-watermark-corruption: {document: runbooks, section: "Runbook 1, scenario 4 (offload failure)", ambiguities: [amb-schema-mismatch, amb-prune-keeps-corrupt, amb-future-watermark]}
  perf-clickhouse-slow-queries: {document: runbooks, section: "Runbook 3, scenario 4 (performance degradation)", ambiguities: [amb-optimize-ttl, amb-optimize-during-incident]}
  perf-data-volume-spike: {document: runbooks, section: "Runbook 3, scenario 1 (performance degradation)", ambiguities: [amb-interval-direction]}
  perf-network-issues: {document: runbooks, section: "Runbook 3, scenario 3 (performance degradation)", ambiguities: [amb-network-name, amb-restart-kills-others, amb-commit-watermark-gap]}
  perf-resource-exhaustion: {document: runbooks, section: "Runbook 3, scenario 2 (performance degradation)", ambiguities: [amb-commit-watermark-gap, amb-oom-spiral, amb-restart-kills-others]}
  scheduler-crashed: {document: runbooks, section: "Runbook 5, scenario 2 (scheduler recovery)", ambiguities: [amb-orphan-after-kill, amb-two-schedulers]}
  scheduler-hung: {document: runbooks, section: "Runbook 5, scenario 3 (scheduler recovery)", ambiguities: [amb-force-kill-mid-cycle, amb-orphan-after-kill, amb-hung-or-slow]}
  scheduler-metrics-server-failure: {document: runbooks, section: "Runbook 5, scenario 4 (scheduler recovery)", ambiguities: [amb-port-in-use-is-success, amb-alert-as-written-v2, amb-two-schedulers]}
  scheduler-not-started: {document: runbooks, section: "Runbook 5, scenario 1 (scheduler recovery)", ambiguities: [amb-two-schedulers, amb-late-runs, amb-health-script]}
  scheduler-persistent-start-failures: {document: runbooks, section: "Runbook 5, scenario 5 (scheduler recovery)", ambiguities: [amb-two-schedulers, amb-late-runs]}
  watermark-corruption: {document: runbooks, section: "Runbook 4, scenario 4 (watermark recovery)", ambiguities: [amb-prune-keeps-corrupt, amb-future-watermark, amb-independent-maxima, amb-stale-writer, amb-schema-mismatch, amb-prune-age]}
  watermark-postgres-connection: {document: runbooks, section: "Runbook 4, scenario 2 (watermark recovery)", ambiguities: [amb-update-error-swallowed, amb-commit-watermark-gap, amb-network-name, amb-kill-idle]}
  watermark-scheduler-not-running: {document: runbooks, section: "Runbook 4, scenario 1 (watermark recovery)", ambiguities: [amb-late-runs]}
  watermark-silent-offload-failure: {document: runbooks, section: "Runbook 4, scenario 5 (watermark recovery)", ambiguities: [amb-success-zero-rows, amb-future-watermark, amb-manual-run-concurrent]}
  watermark-table-missing: {document: runbooks, section: "Runbook 4, scenario 3 (watermark recovery)", ambiguities: [amb-init-24h, amb-schema-mismatch, amb-oom-spiral, amb-claimed-dedup]}
