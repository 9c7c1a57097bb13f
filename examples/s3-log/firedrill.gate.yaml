# These numbers keep the example short. Use hundreds of runs for a real release.
version: 1
name: before a release
random:
  runs: 6
scenarios:
  names: [store-outage, unknown-outcomes, stale-writer, slow-writer]
  seeds: 1
canaries: {built_in: [old-disks], releases: [retry, collector]}
read_back: all
