groups:
  - name: counter
    rules:
      - alert: CounterStands
        expr: max(rate(counter_total[45s])) == 0
        for: 15s
        labels: {id: ALERT-COUNTER-STANDS, severity: P1}
        annotations:
          summary: nothing has been counted for a minute
