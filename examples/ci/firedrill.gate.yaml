# What must hold before a deploy. node_modules/firedrill/docs/reference/policy.md explains each key.
version: 1
name: before a deploy
# Runs with randomly drawn faults, against every system of firedrill.config.ts. The seeds derive from the commit.
drawn:
  seeds: 300
# A run is vacuous when the clients had ended before any fault came.
allow: [vacuous]
inconclusive_max: 10%
# A waiver lets the gate pass for a while although a known failure occurs:
# waivers:
#   - scenario: NAME-swarm
#     signature: as the gate prints it
#     owner: payments team
#     reason: fixed by the next release
#     expires: 2030-01-31
# This key lets `gate --accepted FILE` compare the results with those of an earlier gate.
accepted: {}
