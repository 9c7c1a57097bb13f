# These numbers keep the example short. Use hundreds of runs for a real release.
version: 1
name: before a release
random:
  runs: 2
scenarios:
  names: [quorum-loss, clock-skew, torn-writes, disk-full]
  seeds: 1
canaries: {built_in: [old-disks], releases: [snapshot-ids]}
read_back: all
