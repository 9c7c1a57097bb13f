# These rules have no `for`, which keeps the rehearsals short.
groups:
  - name: etcd
    rules:
      - alert: EtcdMemberDown
        expr: up{job="etcd"} == 0
        labels: {severity: P2}
      - alert: EtcdNoLeader
        expr: max(etcd_server_has_leader) == 0
        labels: {severity: P0}
      - alert: EtcdQuotaNearlyUsed
        expr: etcd_mvcc_db_total_size_in_bytes / etcd_server_quota_backend_bytes > 0.8
        labels: {severity: P1}
