id: nats-server-8199
system: nats
title: The disks of all servers fill up, that of the leader last
why: A server that turns JetStream off also deletes its list of streams, so at last no server knows the stream.
fault_phase: 2m
inject:
  - {label: followers, fault: disk.no-space, target: majority 1, on: {mark: cluster-healthy, after: 1s}, for: 35s}
  # The leader of the metadata deletes its list only after two seconds, when the example has already restarted it.
  - {label: all, fault: disk.no-space, target: n2, on: {mark: "struck:followers", after: 22s}, for: 13s}
must_reach: [every-fault-took-effect]
