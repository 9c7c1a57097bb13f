# What must hold before a deploy. node_modules/firedrill/docs/policy.md explains each key.
version: 1
name: before a deploy
# Randomly generated faults against every system of firedrill.config.ts. The seeds derive from the commit.
drawn:
  seeds: 300
# A run is vacuous when the clients had ended before any fault came.
allow: [vacuous]
inconclusive_max: 10%
# A failure that is known and accepted for a while:
# waivers:
#   - scenario: NAME-swarm
#     signature: as the gate prints it
#     owner: payments team
#     reason: fixed by the next release
#     expires: 2030-01-31
accepted: {}
