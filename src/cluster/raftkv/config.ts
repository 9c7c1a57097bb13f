import { HOUR, MS, SECOND } from '../../sim/time.ts';

/** What a server is started with, at RaftKV's defaults. Switches are 0 or 1, so that each is a setting of plans, too. */
export const CONFIG_DEFAULT = {
  syncOnWrite: 1,
  snapshotEvery: 10_000,
  batchEnabled: 1,
  batchSize: 100,
  batchWaitUs: 10 * MS,
  batchBytes: 1_048_576,
  compactionEnabled: 1,
  compactionMargin: 100,
  cacheEnabled: 1,
  cacheSizeMax: 10_000,
  cacheTtlUs: 0,
  authEnabled: 0,
  jwtSecret: '',
  tokenExpiryUs: HOUR,
  rateLimitEnabled: 0,
  rateLimitPerS: 1_000,
  logLevel: 'info',

  // The rest is fixed in the product's code. Plans make it smaller, so that a short run gets as far as a long one.
  segmentBytes: 64 * 1_048_576,
  appendEntriesMax: 64,
  trailingLogs: 10_240,
  raftSnapshotEntries: 8_192,
  raftSnapshotIntervalUs: 120 * SECOND,
  chunkBytes: 262_144,
  /** How long it takes to copy the keys for a snapshot: our own figure. */
  snapshotCopyUs: 2 * MS,
};

export interface Config extends Readonly<typeof CONFIG_DEFAULT> {
  readonly raftEnabled: number;
  readonly nodeId: string;
  readonly bootstrap: number;
  /** `http://node1:8080`; '' for none. */
  readonly joinAddr: string;
}

export const HTTP_PORT = 8080;
export const RAFT_PORT = 7000;

/** A server's id is the name of its host. */
export function nodeName(host: number): string {
  return `node${host + 1}`;
}

/** The host that an id, an address or a URL names; -1 for none of the first `count`. */
export function nodeOf(address: string, count: number): number {
  const host = Number(/^(?:http:\/\/)?node([1-9]\d*)(?:$|[:/])/.exec(address)?.[1] ?? 0) - 1;
  return host < count ? host : -1;
}
