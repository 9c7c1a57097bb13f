id: pool-exhausted
system: orders
title: Idle transactions hold a lock, and the connection pool of the API is exhausted
inject:
  - label: stocktaking
    fault: postgres.idle-sessions
    target: db
    params: {sessions: 2, application: stocktaking, sql: 'BEGIN; SELECT * FROM products FOR SHARE'}
signals:
  must_fire: [{id: OrdersPoolExhausted, within: 3m}, {id: PostgresIdleInTransaction, within: 3m}]
  may_fire: [OrdersErrorRate]
diagnose:
  - id: find
    run: ../../RUNBOOK.md#find-the-idle-transactions
    expect: {match: [accepting connections, stocktaking]}
resolve:
  - id: end
    run: ../../RUNBOOK.md#end-the-idle-transactions
recovered: {within: 4m}
must_reach: [postgres-session-left-open]
