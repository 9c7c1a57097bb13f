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
  - id: delete-exports
    run: ../../RUNBOOK.md#delete-the-exports
recovered: {within: 4m}
must_reach: [redis-out-of-memory]
variants:
  safe: {}
  # The runbook as it is written, with the step that does harm.
  literal:
    title: The operator cancels the stuck orders first
    instruction: RUNBOOK.md, Cancel the stuck orders
    resolve:
      - id: cancel-orders
        run: ../../RUNBOOK.md#cancel-the-stuck-orders
      - id: delete-exports
        run: ../../RUNBOOK.md#delete-the-exports
    fails: {property: INV-AT-END}
