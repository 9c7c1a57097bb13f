id: bad-release
system: orders
title: A release cannot reach the database, and is rolled back
inject:
  - {label: release, fault: release.deploy, target: api, params: {release: v1.5.0}}
signals:
  must_fire: [{id: OrdersErrorRate, within: 3m}]
  may_fire: [OrdersApiDown]
diagnose:
  - id: look
    run: ../../RUNBOOK.md#look-at-the-release-and-its-log
    expect: {match: [v1\.5\.0, ECONNREFUSED]}
resolve:
  - id: roll-back
    run: ../../RUNBOOK.md#roll-back
  - id: check
    run: ../../RUNBOOK.md#check-the-service
    expect: {match: ['404']}
    not_load_bearing: It only looks.
recovered: {within: 4m}
