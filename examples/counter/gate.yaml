version: 1
name: the counter
scenarios: {systems: [counter], seeds: 2}
random: {seeds: 10}
canaries: {mutants: [counter-skips-fsync]}
