# These numbers keep the example short. Use hundreds of seeds for a real release.
version: 1
name: before a release
random:
  seeds: 5
scenarios:
  names: [quorum-loss, clock-skew, torn-writes, disk-full]
  seeds: 1
