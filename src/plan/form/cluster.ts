import { z } from 'zod';
import { bytes, count, fraction, us } from './units.ts';

/** Several times what any plan of ours has; more is a slip of the hand, which would take all memory before it runs. */
const SERVERS_MAX = 64;
const CLIENTS_MAX = 1_024;
const SLOT_BYTES_MAX = 65_536;
const servers = count.max(SERVERS_MAX);

/** Standbys of a cluster: hosts right after the replicas that follow the log in another region and never vote. */
const standbys = z.strictObject({
  /** Standbys that follow from the start: ids 100, 101, ... */
  count: servers,
  /** Further hosts, empty, that `cluster reconfig add-standby` may take; their ids follow. */
  spare: servers,
  /** Links between the standbys' region and the replicas and clients. */
  latencyUsMin: us,
  latencyUsMean: us,
  /** How long clients keep an answer of the name server; after it they ask again. */
  dnsTtlUs: us,
});

export const cluster = z.strictObject({
  /** Host names of the runbook (`replica-0`, ids from 0) or of the troubleshooting guide (`node1`, ids from 1). */
  naming: z.enum(['replica', 'node']),
  replicaCount: servers.min(1),
  /** Given: the last so many replica hosts are no members at first, and blank: hardware that waits. */
  spares: servers.min(1).exactOptional(),
  clientCount: z.int().min(0).max(CLIENTS_MAX),
  // The superblock holds a header of each op above the checkpoint.
  /** Slots of the journal ring; checkpoints every `checkpointOps`. */
  journalSlots: z.int().min(1).max(384),
  slotBytes: bytes.max(SLOT_BYTES_MAX),
  /** The journal is not allocated beforehand: it grows as it is written, and a full disk refuses that. */
  sparseJournal: z.boolean().exactOptional(),
  checkpointOps: z.int().min(1),
  pipelineMax: z.int().min(1),
  /** Sessions in the client table; one more client evicts the oldest (R13). */
  sessionsMax: z.int().min(1),
  heartbeatUs: us,
  electionTimeoutUs: us,
  /** Given where a user's configuration is tried: width of the interval on which clocks must agree (default 500 ms). */
  clockToleranceUs: us.exactOptional(),
  prepareRetryUs: us,
  /** How the supervisor treats a dead process: `no` leaves it down (the operator restarts it). */
  restart: z.enum(['no', 'on-failure', 'always']),
  restartDelayUs: us,
  /** Given in scenarios of a user's system, which has more hosts there: spare ones, the operator's and Prometheus's. */
  operated: z.literal(true).exactOptional(),
  /** Given where a user's config has several clusters: the values of the settings that its key `cluster` reads. */
  chosen: z.record(z.string(), z.string()).exactOptional(),
  /** Given in clusters with standbys. */
  standbys: standbys.exactOptional(),
});

export const workload = z.strictObject({
  /** Closed loop: a client issues its next operation `thinkUs` after the answer; open loop: every `intervalUs`. */
  kind: z.enum(['closed', 'open']),
  thinkUsMin: us,
  thinkUsMax: us,
  bodyBytesMin: count,
  bodyBytesMax: count,
  /** Reads through the log, of 65536. */
  readPer65536: fraction,
  streamCount: z.int().min(1),
  /** After this a client resends the same request to the next replica. */
  retryUs: us,
  /** 0: clients stop only when the run's fault phase ends. */
  operationsMax: count,
});

/** How the primary groups requests into batches, and the load of clients that are not simulated one by one. */
export const batching = z.strictObject({
  /** Operations that this load offers per second, and how many of them are without an answer at most. */
  offeredPerS: count,
  outstandingMax: count,
  /** Bytes of each of its operations. */
  bodyBytes: bytes,
  /** max-batch-size before anybody sets it. */
  opsMax: z.int().min(1),
  /** A batch that is not full is closed when its oldest operation has waited for that long. */
  lingerUs: us,
  /** CPU time of the serialising thread for one operation, in ns. */
  cpuNsPerOp: count,
});

const hour = count.max(24);

/** How servers compact their logs by themselves, in scenarios whose subject it is. */
export const compaction = z.strictObject({
  /** Share of the disk, and bytes of the log, at which a round begins; 0: never. */
  atPercent: z.int().min(0).max(100),
  atLogBytes: count,
  /** Interval of regular rounds; 0: none. */
  everyUs: us,
  /** How often the server looks. */
  pollUs: z.int().min(1_000),
  /** Off-peak hours of the wall clock: from, up to but not including. */
  offPeak: z.strictObject({ fromHour: hour, toHour: hour }),
  /** Reads per second that looking after one old segment costs, in thousandths; 0: none. */
  upkeepPerMille: count,
});

/** How servers are installed and started, and who joins: given in scenarios of upgrades and of joining. */
export const deployment = z.strictObject({
  platform: z.enum(['systemd', 'docker', 'kubernetes']),
  /** Release on each replica's host at the start, such as `v0.3.0`. */
  releases: z.array(z.string().regex(/^v\d{1,3}\.\d{1,2}\.\d{1,2}$/, 'is not a release such as v0.3.0')),
  /** What a pod's data lies on: a volume claim, or the pod itself. */
  volume: z.enum(['claim', 'ephemeral']),
  /** Host of the node that is called new-node; -1: none. With one, connections carry identities. */
  joining: z.int().min(-1),
  /** Given: the release that every replica must run for the run to count as recovered. */
  goal: z.string().exactOptional(),
});
