# LAST_ETCD must name the executable of the last release. The candidate is the etcd in PATH.
version: 1
name: before an upgrade of etcd
scenarios:
  names: [quorum-loss, clock-skew, torn-writes, disk-full]
  seeds: 3
upgrade: {from: last, to: candidate, rollback: true, seeds: 3}
canaries: {releases: [no-fsync]}
