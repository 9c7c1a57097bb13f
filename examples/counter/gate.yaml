version: 1
name: the counter
rehearsals: {systems: [counter], seeds: 2}
drawn: {seeds: 10}
canaries: {mutants: [counter-skips-fsync]}
