/**
 * Says whether a run must fail. It uses no checker and no history: it compares answers with the store's true state.
 * An answer that differs is not always wrong, because some reads may lag and overlapping writes may have any order.
 */
import { isDeepStrictEqual } from 'node:util';
import type { WorkloadInput } from '../../../src/engine/histories/workloads/attempt.ts';
import type { Combination } from './combinations.ts';
import { LEASE_MS } from './replica.ts';
import { functionOf, JUNK, SILENCE, type Store } from './store.ts';

/** More than the time that a request and its answer take. */
const MARGIN_MS = 50;

export class Oracle {
  /** Why the run must fail. */
  wrong: string | undefined;
  /** Whether any answer has differed from the true one. If none has, the run must pass. */
  hasDiffered = false;
  private readonly how: Combination;
  private readonly store: Store;
  private readonly positions = new Set<string>();
  /** Until when clients may count on their locks and their leased keys. */
  private readonly holders = new Map<string, number>();
  private readonly leases = new Map<string, number>();
  private highestToken = 0;
  private readonly openCommits = new Set<WorkloadInput & { op: 'commit' }>();
  /** By partition, the lowest offset that a store which keeps the latest commit could have. */
  private readonly leastCommitted = [0, 0];

  constructor(how: Combination, store: Store) {
    this.how = how;
    this.store = store;
  }

  onCall(input: WorkloadInput): void {
    if (input.op === 'release') this.holders.delete(input.owner);
    if (input.op !== 'commit') return;
    const open = [...this.openCommits.add(input)].filter(({ partition }) => partition === input.partition);
    this.leastCommitted[input.partition!] = Math.min(...open.map(({ offset }) => offset));
  }

  onAnswer(input: WorkloadInput, output: unknown, right: unknown, atMs: number): void {
    if (input.op === 'commit') this.openCommits.delete(input);
    if (input.op === 'lease' || (input.op === 'renew' && input.key && output === true))
      this.leases.set(input.key!, atMs + LEASE_MS - MARGIN_MS);
    const differs = !isDeepStrictEqual(output, right);
    this.hasDiffered ||= differs;
    if (this.isGivenTwice(input, output, atMs) || (differs && this.isForbidden(input, output, right, atMs)))
      this.blame('got', input, output);
  }

  /** Asks the wrong members for everything. No lag is allowed here, and all leases have had the time to end. */
  probe(moment: string, atMs: number): void {
    const { store, how } = this;
    const laterMs = atMs + 10 * LEASE_MS;
    const host = how.members[0]!;
    const verb = `would get ${moment}`;
    for (const input of this.questions()) {
      const { output, right } = store.perform(host, input, laterMs);
      if (isDeepStrictEqual(output, right)) continue;
      this.hasDiffered = true;
      const least = input.op === 'committed' ? Math.min(Number(right), this.leastCommitted[input.partition!]!) : NaN;
      if (!(least <= Number(output) && Number(output) <= Number(right))) this.blame(verb, input, output);
    }
    if (store.stateOf(host)?.commit_number !== store.truth.applied) {
      this.hasDiffered = true;
      // A node may be ahead of the others.
      if ((store.stateOf(host)?.commit_number ?? 0) < store.truth.applied)
        this.blame(verb, 'state', store.stateOf(host));
    }
    if (how.workload.kind !== 'lock') return;
    const token = store.wouldAnswer(host, { op: 'acquire', owner: 'last' }, laterMs);
    if (token === SILENCE || Number(token) <= this.highestToken) this.blame(verb, 'acquire', token);
  }

  private *questions(): Generator<WorkloadInput> {
    const { keys, lists, partitions } = this.store.truth;
    const { kind } = this.how.workload;
    for (const key of keys.keys()) yield { op: 'get', key };
    for (const key of lists.keys()) yield { op: 'transact', steps: [{ op: 'read', key }] };
    for (const [partition, { entries, trimmed, committed }] of partitions.entries()) {
      if (entries.length === 0) continue;
      yield { op: 'read', from: trimmed, partition };
      yield { op: 'poll', watcher: 'last', from: trimmed, partition };
      if (committed !== null) yield { op: 'committed', partition };
    }
    if (kind === 'key-value') yield { op: 'poll', watcher: 'last', from: 1 };
    if (kind === 'set') yield { op: 'list' };
    yield { op: 'dump' };
  }

  /** A revision, an offset, a token or the lock. */
  private isGivenTwice(input: WorkloadInput, output: unknown, atMs: number): boolean {
    if (input.op === 'renew' && input.owner && output === true)
      this.holders.set(input.owner, atMs + LEASE_MS - MARGIN_MS);
    if (typeof output !== 'number' || input.op === 'committed') return false;
    const position = `${'partition' in input && input.partition} ${output}`;
    const isRepeated = this.positions.has(position);
    this.positions.add(position);
    if (input.op !== 'acquire') return isRepeated;
    const isHeld = [...this.holders.values()].some((untilMs) => atMs < untilMs);
    this.holders.set(input.owner, atMs + LEASE_MS - MARGIN_MS);
    this.highestToken = Math.max(this.highestToken, output);
    return isRepeated || isHeld || output < this.highestToken;
  }

  private isForbidden(input: WorkloadInput, output: unknown, right: unknown, atMs: number): boolean {
    const { clients, workload } = this.how;
    if (input.op !== 'dump' && JSON.stringify(output).includes(JUNK)) return true;
    switch (functionOf(input)) {
      case 'get':
        return clients === 1;
      case 'cas':
        return clients === 1 && Boolean(output) !== Boolean(right);
      case 'delete':
        return clients === 1 && output === false;
      case 'leased':
        return output === null && input.op === 'get' && atMs < (this.leases.get(input.key) ?? 0);
      case 'committed':
        return Number(output) > Number(right);
      case 'read':
      case 'poll':
        return !mayLag(output, right);
      case 'transact':
        if (clients > 1) return false;
        return 'isolation' in workload && workload.isolation === 'strict-serializable';
      default:
        return false;
    }
  }

  private blame(verb: string, input: unknown, output: unknown): void {
    this.wrong ??= `${JSON.stringify(input)} ${verb}: ${JSON.stringify(output).slice(0, 100)}`;
  }
}

/** A list may end early. Reports of a trim may come late too. */
function mayLag(output: unknown, right: unknown): boolean {
  return !Array.isArray(output) || !Array.isArray(right) || isDeepStrictEqual(output, right.slice(0, output.length));
}
