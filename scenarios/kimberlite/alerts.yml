# Alerting rules of the simulated Kimberlite fleet, in Prometheus's own format.
#
# Each rule has its id in the label `id`. It keeps the threshold of its source even where that is known to be wrong, because
# a run finds out whether a rule notices its incident. A scenario names the ids that it loads under `signals`. A rule that is
# known to be wrong has a corrected version with the suffix -MENDED; load either one, or both to compare them.
#
# Scrape and evaluation interval: 15 s, as in the product's repository. Every series has the labels
# `instance` (host) and `job` of its target, and every target an `up` series.
#
# `severity: unstated` means that the runbook gives none.

groups:
  - name: kimberlite-runbook
    interval: 15s
    rules:
      # The figure 3 is right for three replicas only (AMB-THRESH-N5), and a fleet that is wholly dead exports nothing, so that
      # nothing is below 3 (AMB-ALERT-ABSENT): see ALERT-ALL-DOWN-MENDED. The gauge is each exporter's own view of the cluster.
      - alert: ReplicaUnhealthy
        expr: kimberlite_cluster_replicas_total{status="healthy"} < 3
        for: 30s
        labels: {id: ALERT-REPLICA-UNHEALTHY, severity: P2}
        annotations:
          summary: '{{ $labels.instance }} counts {{ $value }} healthy replicas'

      # The same two weaknesses as above. A minority side of a partition reports it while the majority still commits.
      - alert: QuorumLost
        expr: kimberlite_cluster_replicas_total{status="healthy"} < 2
        for: 30s
        labels: {id: ALERT-QUORUM-LOST, severity: P0}
        annotations:
          summary: '{{ $labels.instance }} counts {{ $value }} healthy replicas, below the quorum of three'

      # rate() is per second: this asks for more than 3000 view changes in five minutes and practically never fires (AMB-VC-RATE).
      - alert: ViewChangeStorm
        expr: rate(kimberlite_consensus_view_changes_total[5m]) > 10
        labels: {id: ALERT-VIEW-CHANGE-STORM, severity: P1}
        annotations:
          summary: '{{ $labels.instance }} changes views {{ $value }} times per second'

      # The runbook gives 200 ms and no metric. vsr_clock_offset_ms is the name in the checkout; one series per pair of replicas
      # or per replica both work here. The maximum of nothing is nothing: a dead fleet does not fire this.
      - alert: ClockOffsetHigh
        expr: max(abs(vsr_clock_offset_ms)) > 200
        for: 30s
        labels: {id: ALERT-CLOCK-OFFSET, severity: unstated}
        annotations:
          summary: 'largest clock offset is {{ $value }} ms'

      - alert: ReplicationLagModerate
        expr: kimberlite_replication_lag_ms > 500
        for: 1m
        labels: {id: ALERT-LAG-P2, severity: P2}
        annotations:
          summary: 'replica {{ $labels.replica_id }} lags by {{ $value }} ms'

      - alert: ReplicationLagHigh
        expr: kimberlite_replication_lag_ms > 1000
        for: 1m
        labels: {id: ALERT-LAG-P1, severity: P1}
        annotations:
          summary: 'replica {{ $labels.replica_id }} lags by {{ $value }} ms'

      # The counter lives in the process that the assertion kills: between the increment and its death there is rarely a
      # scrape, and a restart sets it back to 0 (AMB-COUNTER-RESET).
      - alert: AssertionFailure
        expr: kimberlite_assertion_failures_total > 0
        labels: {id: ALERT-ASSERTION, severity: P0}
        annotations:
          summary: '{{ $labels.instance }} counts {{ $value }} failed assertions'

      # The gauge itself is sampled every five minutes, hence the `for` on the first rung.
      - alert: DiskUsage80
        expr: kimberlite_storage_disk_usage_percent > 80
        for: 5m
        labels: {id: ALERT-DISK-P3, severity: P3}
        annotations:
          summary: 'data disk of {{ $labels.instance }} is {{ $value }} percent full'

      - alert: DiskUsage90
        expr: kimberlite_storage_disk_usage_percent > 90
        labels: {id: ALERT-DISK-P1, severity: P1}
        annotations:
          summary: 'data disk of {{ $labels.instance }} is {{ $value }} percent full'

      - alert: DiskUsage95
        expr: kimberlite_storage_disk_usage_percent > 95
        labels: {id: ALERT-DISK-P0, severity: P0}
        annotations:
          summary: 'data disk of {{ $labels.instance }} is {{ $value }} percent full'

      - alert: HighCommitLatency
        expr: kimberlite_consensus_commit_latency_seconds{quantile="0.99"} > 0.1
        for: 1m
        labels: {id: ALERT-LATENCY, severity: P1}
        annotations:
          summary: 'p99 commit latency on {{ $labels.instance }} is {{ $value }} s'

      # Fires on every idle or lightly loaded cluster, because nothing here knows the offered load. Load it only in a scenario
      # whose workload offers more than 10000 operations per second.
      - alert: LowThroughput
        expr: rate(kimberlite_consensus_commits_total[1m]) < 10000
        for: 1m
        labels: {id: ALERT-THROUGHPUT, severity: unstated}
        annotations:
          summary: '{{ $labels.instance }} commits {{ $value }} operations per second'

      # The same for rehearsals at a scale of 1 to 2000 (one operation of the simulation stands for 2000), in which the clients
      # offer more than the runbook's target.
      - alert: LowThroughputScaled
        expr: rate(kimberlite_consensus_commits_total[1m]) < 5
        for: 1m
        labels: {id: ALERT-THROUGHPUT-SCALED, severity: unstated}
        annotations:
          summary: '{{ $labels.instance }} commits {{ $value }} times 2000 operations per second'

      # The RCA asks for it without metric or interval. The metric holds the wall-clock second of the last compaction that
      # succeeded; the interval is a day, as a number of seconds. A replica that never compacted must export its start time.
      - alert: CompactionFailed
        expr: time() - kimberlite_compaction_last_success_timestamp_seconds > 2 * 86400
        labels: {id: ALERT-COMPACTION, severity: unstated}
        annotations:
          summary: 'last compaction on {{ $labels.instance }} succeeded {{ $value }} s ago'

  - name: kimberlite-troubleshooting
    interval: 15s
    rules:
      # The gauge holds the leader's id, and ids begin at 0: fires falsely whenever replica 0 leads (AMB-LEADER-ZERO). Severity as
      # the runbook's definition of P0, not the guide's text.
      - alert: NoLeader
        expr: kmb_consensus_leader == 0
        for: 30s
        labels: {id: ALERT-NO-LEADER, severity: P0}
        annotations:
          summary: '{{ $labels.instance }} knows no leader'

      # Without writes the rates are 0, the quantile is NaN, and NaN is not above 0.1: an idle node stays silent.
      - alert: HighWriteLatency
        expr: histogram_quantile(0.99, rate(kmb_write_duration_seconds_bucket[5m])) > 0.1
        for: 10m
        labels: {id: ALERT-WRITE-LATENCY, severity: unstated}
        annotations:
          summary: 'p99 write time on {{ $labels.instance }} is {{ $value }} s'

      # "Growing" as a positive slope over five minutes. Any lag that drifts up ever so little for five minutes fires it; a
      # constant one has slope 0 exactly.
      - alert: ProjectionLagGrowing
        expr: deriv(kmb_projection_lag[5m]) > 0
        for: 5m
        labels: {id: ALERT-PROJECTION-LAG, severity: unstated}
        annotations:
          summary: 'projection lag on {{ $labels.instance }} grows by {{ $value }} per second'

      # 0.1 per second is one view change every ten seconds for a quarter of an hour (AMB-VC-RATE).
      - alert: FrequentViewChanges
        expr: rate(kmb_consensus_view_changes_total[15m]) > 0.1
        for: 15m
        labels: {id: ALERT-FREQUENT-VC, severity: unstated}
        annotations:
          summary: '{{ $labels.instance }} changes views {{ $value }} times per second'

      # The guide reads .status from the /status page. Here it is a gauge with one series per state, 1 for the current state.
      - alert: NodeStuckRecovering
        expr: kimberlite_replica_status{state="recovering"} == 1
        for: 5m
        labels: {id: ALERT-JOIN, severity: unstated}
        annotations:
          summary: '{{ $labels.instance }} is still recovering'

      # Needs a scrape with the old count and one with the new: a failure counted before the first scrape, or in a process that
      # dies before the next one, is missed. Severity as the runbook's definition of P0.
      - alert: ChecksumFailures
        expr: increase(kmb_checksum_failures_total[5m]) > 0
        labels: {id: ALERT-CHECKSUM, severity: P0}
        annotations:
          summary: '{{ $labels.instance }} found {{ $value }} checksum failures in five minutes'

  # The rules that the checkout ships; some repeat a rule above under the same name.
  - name: kimberlite-checkout
    interval: 15s
    rules:
      # The sum of leader ids: 0 if replica 0 leads and everyone agrees (AMB-LEADER-ZERO).
      - alert: ClusterNoQuorum
        expr: sum(kmb_consensus_leader) == 0
        for: 30s
        labels: {id: ALERT-A-NOQUORUM, severity: critical}
      - alert: HighErrorRate
        expr: rate(kmb_requests_total{status="error"}[5m]) > 10
        for: 5m
        labels: {id: ALERT-A-ERRORS, severity: critical}
      - alert: ProjectionLagHigh
        expr: kmb_projection_lag > 1000
        for: 5m
        labels: {id: ALERT-A-PROJ, severity: critical}
      - alert: FrequentViewChanges
        expr: rate(kmb_consensus_view_changes_total[15m]) > 0.1
        for: 15m
        labels: {id: ALERT-A-VC, severity: warning}
      - alert: HighWriteLatency
        expr: histogram_quantile(0.99, rate(kmb_write_duration_seconds_bucket[5m])) > 0.1
        for: 10m
        labels: {id: ALERT-A-WRITE, severity: warning}
      - alert: StandbyLagHigh
        expr: kimberlite_standby_lag_ms > 1000
        for: 5m
        labels: {id: ALERT-A-STANDBY-LAG, severity: unstated}
      - alert: StandbyPromotionIneligible
        expr: kimberlite_standby_promotion_eligible == 0
        labels: {id: ALERT-A-STANDBY-INEL, severity: unstated}

  # Our mended rules. Each keeps the intent and the figures of the rule it stands beside.
  - name: kimberlite-mended
    interval: 15s
    rules:
      # More than ten view changes within five minutes, the reading that the symptom text supports. It clears by itself five
      # minutes after the storm.
      - alert: ViewChangeStormMended
        expr: increase(kimberlite_consensus_view_changes_total[5m]) > 10
        labels: {id: ALERT-VIEW-CHANGE-STORM-MENDED, severity: P1}
        annotations:
          summary: '{{ $labels.instance }} changed views {{ $value }} times in five minutes'

      # The host's log agent outlives the process: it counts log lines of failed assertions and exports the count from 0 on (a
      # series that begins at 1 has no increase). The alert clears one hour after the last such line.
      - alert: AssertionFailureMended
        expr: increase(kimberlite_assertion_log_lines_total[1h]) > 0
        labels: {id: ALERT-ASSERTION-MENDED, severity: P0}
        annotations:
          summary: 'log of {{ $labels.instance }} shows a failed assertion'

      # No kimberlite target answers: either every one is down, or the scraper sees none. `up` itself stays at 0 then, so the
      # filter is what makes the vector empty. Half a minute as for the lost quorum.
      - alert: AllReplicasDown
        expr: absent(up{job="kimberlite"} == 1)
        for: 30s
        labels: {id: ALERT-ALL-DOWN-MENDED, severity: P0}
        annotations:
          summary: no kimberlite target answers the scraper

      # A gauge of its own, 1 on a replica that knows a leader in its view, so that id 0 means nothing special. One cut-off
      # replica with a stale 1 keeps it silent, and a fleet without any answer leaves it to ALERT-ALL-DOWN-MENDED.
      - alert: NoLeaderMended
        expr: max(kimberlite_has_leader) == 0
        for: 30s
        labels: {id: ALERT-NO-LEADER-MENDED, severity: P0}
        annotations:
          summary: no answering replica knows a leader
