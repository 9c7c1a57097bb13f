import type { Guards } from '../../engine/guards.ts';
import type { Subject } from '../../engine/subject.ts';
import type { HttpAnswer, HttpRequest } from '../../platform/host/host-fleet.ts';
import type { Us } from '../../sim/time.ts';
import type { Config } from './config.ts';
import type { Guard } from './guards.ts';

/** RaftKV in a world, as operators and monitoring meet it. Servers are started and stopped through their `Machine`. */
export interface Cluster extends Subject {
  readonly guards: Guards<Guard>;
  /** By host. */
  readonly installations: readonly Installation[];
  readonly load: Load;
  /** Writes that have taken effect so far, on ground truth. */
  readonly position: number;
  /** Hears of every request that a server has answered, a client's or an operator's. */
  onServed: ((host: number, served: Served) => void) | null;
  /** What the store must hold now, on ground truth. */
  expected(): ReadonlyMap<string, Item>;
  /** The last {@link position} at which it had these keys and values; -1 if it never had. */
  positionOf(items: ReadonlyMap<string, Item>): number;
  /** null while no process runs there, or it has not read its disk. */
  status(host: number): Status | null;
  /** False where nothing listens. `done` is called at once or later; never, if the process ends first. */
  request(host: number, from: number, request: HttpRequest, done: (answer: Answer) => void): boolean;
  /**
   * The stopped store is going back to a backup (R16). What a server next starts with must be the state at some
   * {@link position} from `positionMin` on, or INV-CUT fails; all properties go on from that state.
   */
  declareRestore(positionMin: number): void;
  /** The data of a server that was removed has been deleted. */
  declareEmptied(host: number): void;
  /** Whether the server runs on another data directory than the one that has a vote under its name. */
  isEmptied(host: number): boolean;
}

/** What outlives the processes of a host, beside its disk. */
export interface Installation {
  config: Config;
  /** Format of the WAL records that the installed release writes; it reads no later one. */
  walVersion: number;
  /** Asked at each start, in the place of `config`. A text is the line with which the process gives up. */
  launch?: () => Config | string;
  /** Whether another program holds a port. */
  isTaken?: (port: number) => boolean;
  /** Whether the process can take one more connection to its HTTP port. */
  accepts?: () => boolean;
  /** The body of `GET /metrics`. */
  metrics?: () => string;
}

/** `hot`: nine of ten requests go to a tenth of the keys. `fresh`: each has a key of its own. */
export const KEY_PATTERNS = ['uniform', 'cyclic', 'hot', 'fresh'] as const;

/** What clients do, read before each operation. It begins as the plan's workload and settings say. */
export interface Load {
  thinkUsMin: Us;
  thinkUsMax: Us;
  keyCount: number;
  keyPattern: (typeof KEY_PATTERNS)[number];
  readPer65536: number;
  /** Of the reads: those that any server answers from its own state. The others are linearizable. */
  stalePercent: number;
  /** Of the writes; the rest are plain puts. */
  deletePercent: number;
  casPercent: number;
  ttlPercent: number;
  ttlUs: Us;
  /** 0: each request goes to any server, as behind a load balancer. */
  followsLeader: number;
}

/** What a key holds. */
export interface Item {
  readonly value: string;
  readonly version: number;
  /** By the wall clock; 0: never. */
  readonly expiresUs: Us;
}

export interface Answer extends HttpAnswer {
  /** `Name: value` */
  readonly headers: readonly string[];
}

export interface Served {
  readonly method: string;
  readonly path: string;
  readonly code: number;
  /** '' for a request that is not about one key. */
  readonly operation: '' | 'get' | 'put' | 'delete' | 'cas';
  readonly isCacheHit: boolean;
  readonly tookUs: Us;
  readonly requestBytes: number;
  readonly responseBytes: number;
}

/** Since the process started. */
export interface Counters {
  gets: number;
  puts: number;
  deletes: number;
  cacheHits: number;
  cacheMisses: number;
  cacheEvictions: number;
  /** Of the store. */
  snapshots: number;
  /** Size of the newest snapshot, and the time that all took. */
  snapshotBytes: number;
  snapshotsUs: Us;
  compactions: number;
  recordsCompacted: number;
}

export interface Status {
  readonly config: Config;
  readonly isListening: boolean;
  readonly items: ReadonlyMap<string, Item>;
  /** Records that the store has logged, in all its lives. */
  readonly sequence: number;
  /** Of the last entry of Raft that has changed it. */
  readonly index: number;
  readonly counters: Readonly<Counters>;
  /** null on a single node. */
  readonly raft: RaftStatus | null;
}

export interface RaftStatus {
  readonly state: 'leader' | 'follower' | 'candidate' | 'shutdown';
  readonly term: number;
  /** -1: it knows none. */
  readonly leader: number;
  readonly lastIndex: number;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly snapshotIndex: number;
  readonly logEntries: number;
  readonly voters: readonly number[];
  readonly nonVoters: readonly number[];
}
