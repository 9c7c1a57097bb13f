import type { Us } from '../../sim/time.ts';
import type { Item } from './cluster.ts';
import type { Write } from './store/command.ts';

/** A request about one key. */
export interface Call {
  readonly op: 'get' | 'put' | 'delete' | 'cas' | 'set-ttl';
  readonly key: string;
  readonly value: string;
  readonly version: number;
  readonly ttlUs: Us;
  /** A read that is content with the server's own state. */
  readonly isStale: boolean;
}

export interface Result {
  /** Of HTTP. After 500 a write may yet take effect; after any other refusal it never does. */
  readonly code: number;
  /** What the key holds after it. */
  readonly item: Item | undefined;
  readonly source: 'cache' | 'memory' | 'log' | 'none';
}

/** How a server came to its state: without Raft, by founding a cluster, with no log of Raft yet, or with one. */
export type Origin = 'alone' | 'founder' | 'blank' | 'member';

/** A store as the properties may read it. */
export interface StoreView {
  /** Of the last entry of Raft in it; 0 on a single node. */
  readonly index: number;
  readonly items: ReadonlyMap<string, Item>;
}

/** What a server lets the properties of the store know. They never answer. */
export interface StoreObserver {
  onOpened(host: number, origin: Origin, store: StoreView): void;
  /** By a snapshot of Raft. */
  onReplaced(host: number, store: StoreView): void;
  onSnapshot(host: number, snapshot: StoreView): void;
  onApplied(host: number, write: Write, store: StoreView): void;
  /** Returns a number by which the answer names the call. */
  onCall(client: number, call: Call): number;
  onAnswer(host: number, number: number, call: Call, result: Result, store: StoreView): void;
}
