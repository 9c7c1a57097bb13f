# What must hold before a deploy. firedrill's docs/reference/policy.md explains each key.
version: 1
name: before a deploy
# Runs with random faults, against every system of the config. The seeds derive from the commit.
random:
  seeds: 300
# A run is vacuous when the clients had ended before any fault came.
allow: [vacuous]
inconclusive_max: 10%
# To let the gate pass despite a known failure, use `firedrill accept`.
# This key lets `gate --baseline FILE` compare the results with those of an earlier gate.
baseline: {}
