# A policy with every kind of rule, for the built-in model of Kimberlite. For your own system see firedrill.gate.yaml.
version: 1
name: before a deploy
scenarios:
  systems: [kimberlite]
  seeds: 2
random:
  seeds: 2000
  strategies: [portfolio]
allow: [vacuous, excused]
inconclusive_max: 2.5%
coverage:
  features: 2000
  marks: [view-started, recovery-complete, state-transfer-installed, entry-repaired, vote-regained]
canaries:
  mutants: [ack-before-sync, commit-quorum-half, sessions-lost, primary-resumes]
  seeds_max: 500
# With room above the slowest scenarios: a disk that fills for twenty minutes, a quorum lost for more than an hour.
bounds:
  - {severity: P0, alert: 30m, recovery: 90m}
  - {severity: P1, alert: 15m, recovery: 4h}
# A failure that is known and accepted for a while: it is still run and must still fail. What a literal variant declares
# needs no waiver. This one is needed with `profiles: [intended, as_built]` in scenarios:
# waivers:
#   - scenario: scn1-a-systemd
#     signature: INV-DURABLE-ACK @ view-starts-without
#     owner: storage team
#     reason: fixed in the next release, see the ticket
#     expires: 2027-01-31
waivers: []
baseline:
  coverage_loss_max: 5%
  recovery_slower_max: 20%
