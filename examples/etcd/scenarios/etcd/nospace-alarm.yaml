id: nospace-alarm
title: A job rewrites one key until the quota is used up
severity: P1
prepare:
  - id: small-quota
    run: |
      for node in n1 n2 n3; do
        ssh "$node" 'echo ETCD_QUOTA_BACKEND_BYTES=1048576 >> /etc/default/etcd; systemctl restart etcd'
        until etcdctl --endpoints "http://$node:2379" endpoint health; do sleep 1; done
      done
inject:
  - label: job
    fault: operator.mistake
    target: n1
    on: {mark: prepared, after: 1s}
    params:
      script: while seq 20000 | etcdctl put report; do sleep 0.2; done
signals:
  must_fire: [{id: EtcdQuotaNearlyUsed, within: 45s}]
operator: {reaction: 1s}
recovered: {within: 40s}
diagnose:
  - id: look
    run: ../../RUNBOOK.md#look-at-the-alarms
    expect: {match: [NOSPACE]}
resolve:
  - id: free
    run: ../../RUNBOOK.md#free-the-space
