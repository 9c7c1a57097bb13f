# Rules with what people write beside plain comparisons. `node scripts/compare/promtool.mjs --rules test/platform/alerts/samples/rules.yml` compares
# them with promtool; a test loads them.
groups:
  - name: templates
    limit: 100
    rules:
      - alert: Humanized
        expr: queue_bytes > 0
        for: 2m
        labels: &common
          severity: '{{ if gt $value 1000.0 }}page{{ else }}ticket{{ end }}'
          owner: storage
        annotations:
          plain: '{{ $value }} {{ $labels }} {{ .Labels.job }} {{ .Value }}'
          numbers: >-
            {{ $value | humanize }} {{ humanize1024 $value }} {{ humanizeDuration $value }} {{ $value | humanizePercentage }}
            {{ humanizeTimestamp $value }} {{ humanize "0.00123" }} {{ humanizeDuration 0.0021 }} {{ humanize -1234567.0 }}
          printed: '{{ printf "%.2f|%8.1f|%-8s|%q|%v|%d|%05d|%x|%e|%+.3g|%t|%%" $value 2.5 "ab" "c\"d" $value 7 42 255 $value $value true }}'
          rounded: '{{ printf "%.0f %.0f %.0f %.1f %.3g %g" 0.5 1.5 2.5 0.25 1.0625 100000000.0 }}'
          texts: '{{ title "some words" }} {{ toUpper $labels.job }} {{ "ABC" | toLower }} {{ reReplaceAll "(q)u(.)" "$2-${1}" "queue" }} {{ match "^q" "queue" }}'
          hosts: '{{ stripPort "a.example:9100" }} {{ stripDomain "a.example.com:80" }} {{ stripPort "[::1]:80" }}'
          links: '{{ graphLink "up == 0" }} {{ tableLink "a{b=\"c\"}" }} {{ parseDuration "1h30m" }}'
          logic: '{{ if and (eq $labels.job "job-1") (gt $value 5.0) }}one{{ else if eq $labels.job "job-2" }}two{{ else }}other{{ end }}'
          missing: '[{{ $labels.none }}] {{ with $labels.none }}never{{ else }}empty{{ end }} {{- /* nothing */ -}} ! {{ $externalLabels }} {{ $externalURL }}'
          variables: '{{ $x := "a" }}{{ $x = printf "%s-%s" $x "b" }}{{ $x }} {{ len $x }} {{ index $labels "job" }} {{ slice $x 1 3 }}'
      - alert: Queried
        expr: sum(queue_bytes) > 0
        labels: *common
        annotations:
          list: '{{ range query "sort_desc(queue_bytes)" }}{{ .Labels.job }}={{ .Value | humanize }} {{ else }}none{{ end }}'
          sorted: '{{ range $i, $e := query "queue_bytes" | sortByLabel "job" }}{{ $i }}:{{ $e | label "job" }} {{ end }}'
          first: '{{ query "max(queue_bytes)" | first | value | printf "%.1f" }}'
          nothing: '{{ with query "no_such_metric" }}{{ . | first | value }}{{ end }}.'
      - alert: KeepsFiring
        expr: queue_bytes > 100
        keep_firing_for: 10m
        annotations: &texts
          summary: '{{ $labels.job }} has {{ $value }}'
      - alert: Merged
        <<: &base
          expr: queue_bytes > 100
          for: 1m
        for: 3m
        annotations: *texts
  - name: series
    rules:
      - record: job:queue_bytes:max
        expr: max by (job) (queue_bytes)
        labels: {kind: recorded}
      - alert: FromRecorded
        expr: job:queue_bytes:max{kind="recorded"} > 10
      - alert: AlertsAsSeries
        expr: count(ALERTS{alertname="FromRecorded", alertstate="firing"}) > 0
      - alert: FiresForLong
        expr: time() - ALERTS_FOR_STATE{alertname="FromRecorded"} > 300
  - name: expressions
    rules:
      - {alert: Subquery, expr: 'max_over_time(rate(requests_total[5m])[30m:1m]) > 0.1', annotations: {v: '{{ $value }}'}}
      - {alert: SubqueryAtDefaultStep, expr: 'count_over_time((requests_total > 5)[10m:]) > 1', annotations: {v: '{{ $value }}'}}
      - {alert: Offset, expr: 'requests_total - requests_total offset 10m >= 1', annotations: {v: '{{ $value }}'}}
      - {alert: OffsetInSubquery, expr: 'min_over_time(requests_total[10m:2m] offset 5m) > 1', annotations: {v: '{{ $value }}'}}
      - {alert: At, expr: 'requests_total > requests_total @ 600', annotations: {v: '{{ $value }}'}}
      - {alert: AtEnd, expr: 'sum_over_time(requests_total[5m] @ end()) > 10 and requests_total @ start() offset 1m > 3', annotations: {v: '{{ $value }}'}}
      - {alert: ByName, expr: 'sum by (__name__) ({__name__=~"requests_.+", job!=""}) > 5', annotations: {v: '{{ $labels }}'}}
      - {alert: Replaced, expr: 'label_replace(requests_total, "short", "$1x", "job", "job-(.+)") > 5', annotations: {v: '{{ $labels.short }}'}}
      - {alert: Joined, expr: 'label_join(requests_total, "both", "/", "job", "instance") > 5', annotations: {v: '{{ $labels.both }} {{ $labels.instance }}'}}
      - {alert: Top, expr: 'topk(1, requests_total + on(job) group_left() (0 * requests_total)) > 0', annotations: {v: '{{ $labels.job }}'}}
      - {alert: Counted, expr: 'count_values("size", round(requests_total / 7, 0.5)) > 0', annotations: {v: '{{ $labels.size }}'}}
      - {alert: Spread, expr: 'stddev(requests_total) + quantile(0.3, requests_total) > 0.5', annotations: {v: '{{ $value }}'}}
      - {alert: OverTime, expr: 'quantile_over_time(0.9, requests_total[10m]) + stddev_over_time(requests_total[10m]) > 0', annotations: {v: '{{ $value }}'}}
      - {alert: Instant, expr: 'irate(requests_total[5m]) + idelta(requests_total[5m]) + last_over_time(requests_total[5m]) > 0', annotations: {v: '{{ $value }}'}}
      - {alert: Maths, expr: 'ln(requests_total + 2) ^ 1.5 + log10(requests_total + 1) + exp(sgn(requests_total)) - 2 ^ -1 > 0', annotations: {v: '{{ $value }}'}}
      - {alert: Angles, expr: 'sin(requests_total) + cos(rad(requests_total)) + atan(requests_total) + (requests_total atan2 requests_total) > -9', annotations: {v: '{{ $value }}'}}
      - {alert: Dates, expr: 'requests_total > 0 and on() (hour() * 60 + minute() >= 5) and on() day_of_week(vector(1e9)) == 0 and on() (days_in_month(vector(951782400)) == 29)', annotations: {v: '{{ $value }}'}}
      - {alert: Times, expr: 'time() - timestamp(requests_total) < 60', annotations: {v: '{{ $value }}'}}
      - {alert: AbsentOverTime, expr: 'absent_over_time(requests_total{job="gone", instance=~"x|"}[5m])', annotations: {v: '{{ $labels }}'}}
      - {alert: Clamped, expr: 'clamp(requests_total, 2, 7) > 2', annotations: {v: '{{ $value }}'}}
      - {alert: Pattern, expr: 'requests_total{job=~"(?i:JOB)-[[:digit:]]"} > 5', annotations: {v: '{{ $value }}'}}
      - {alert: Powers, expr: '-requests_total ^ 2 < -4 or requests_total % 3 ^ 2 > 4', annotations: {v: '{{ $value }}'}}
