version: 1
name: the shop
random:
  seeds: 50
  strategies: [portfolio]
allow: [vacuous]
inconclusive_max: 10%
