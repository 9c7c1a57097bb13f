id: redis-out-of-memory
system: orders
title: Exports fill Redis, and payments stop
inject:
  - {label: exports, fault: redis.fill, target: cache, params: {prefix: 'export:', valueBytes: 256KiB}}
signals:
  must_fire: [{id: RedisOutOfMemory, within: 3m}]
  may_fire: [OrdersErrorRate]
diagnose:
  - id: find
    run: ../../RUNBOOK.md#find-what-fills-redis
    expect: {match: ['Biggest string found .*export:']}
resolve:
  - id: restock
    run: ../../RUNBOOK.md#put-unpaid-goods-back
  - id: cancel
    run: ../../RUNBOOK.md#cancel-the-unpaid-orders
  - id: delete-exports
    run: ../../RUNBOOK.md#delete-the-exports
recovered: {within: 4m}
must_reach: [redis-out-of-memory]
variants:
  safe: {follows: text}
  # The operator takes the runbook's shortcut, which does harm.
  literal:
    title: The operator releases the stuck orders
    instruction: RUNBOOK.md, Release the stuck orders
    resolve:
      - id: release-orders
        run: ../../RUNBOOK.md#release-the-stuck-orders
      - id: delete-exports
        run: ../../RUNBOOK.md#delete-the-exports
    fails: {property: INV-AT-END}
