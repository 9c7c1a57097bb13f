import type { Us } from '../../../sim/time.ts';
import type { Item, Served } from '../cluster.ts';

/** A request that some server has answered. */
export interface Logged extends Served {
  readonly atUs: Us;
  /** Of the cluster, at that moment. */
  readonly position: number;
  /** After an acknowledged write: what its key held on the server that answered. */
  readonly item: Item | undefined;
}

export function isWrite({ operation, code }: Served): boolean {
  return operation !== '' && operation !== 'get' && code < 300;
}

export function isRead({ operation, code }: Served): boolean {
  return operation === 'get' && (code === 200 || code === 404);
}

export function keyOf({ path }: Served): string {
  return path.split('/')[2] ?? '';
}

export function shareOf(requests: readonly Served[], counts: (request: Served) => boolean): number {
  return requests.filter(counts).length / requests.length;
}

/** By the nearest rank; 0 of none. */
export function p99Us(timesUs: readonly Us[]): Us {
  return timesUs.toSorted((left, right) => left - right)[Math.ceil(timesUs.length * 0.99) - 1] ?? 0;
}
