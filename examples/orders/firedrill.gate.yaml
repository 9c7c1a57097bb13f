version: 1
name: the runbook of orders
scenarios: {systems: [orders]}
