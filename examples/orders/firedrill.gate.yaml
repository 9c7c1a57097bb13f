version: 1
name: the runbook of orders
rehearsals: {systems: [orders]}
