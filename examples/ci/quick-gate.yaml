# A gate for the model of Kimberlite that takes seconds. gate.yaml has every kind of rule.
version: 1
name: the four incidents
scenarios:
  names: [ts1-cause3-quorum, scn3-clock, ts6-cause2-torn-write, ts2-cause2-disk-full]
  variants: [safe]
canaries:
  mutants: [ack-before-sync]
  seeds_max: 500
