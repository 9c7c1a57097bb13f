/** One copy of a store that has every function of every workload. Its state follows from the commands that it has applied. */
import type { ListStep, LogEntry, WatchEvent, WorkloadInput } from '../../../src/engine/histories/workloads/attempt.ts';

export const LEASE_MS = 400;

/** An entry of the replicated log. `position` serves as the revision, offset or token. */
export interface Command {
  readonly input: WorkloadInput;
  readonly position: number;
  readonly atMs: number;
}

interface Partition {
  readonly entries: LogEntry[];
  trimmed: number;
  committed: number | null;
}

export class Replica {
  applied = 0;
  readonly keys = new Map<string, string | null>();
  readonly lists = new Map<string, readonly string[]>();
  readonly partitions = [0, 1].map((): Partition => ({ entries: [], trimmed: 0, committed: null }));
  /** When each leased key, and the lock of each owner, ends. */
  readonly leases = new Map<string, number>();
  private readonly events: WatchEvent[] = [];
  private readonly set = new Set<string>();
  private holder = '';

  read(input: WorkloadInput, atMs: number): unknown {
    switch (input.op) {
      case 'get':
        return this.hasEnded(input.key, atMs) ? null : (this.keys.get(input.key) ?? null);
      case 'read':
      case 'poll': {
        if (input.partition === undefined) return this.events.filter(({ revision }) => revision >= input.from);
        const { entries, trimmed } = this.partitions[input.partition]!;
        return input.from < trimmed ? { compacted: trimmed } : entries.filter(({ offset }) => offset >= input.from);
      }
      case 'committed':
        return this.partitions[input.partition!]!.committed;
      case 'list':
        return [...this.set].sort();
      case 'transact':
        return input.steps.map((step) => this.step(step));
      case 'dump':
        return {
          data: JSON.stringify([[...this.keys], [...this.lists], this.partitions, [...this.set], [...this.leases]]),
        };
      default:
        return null;
    }
  }

  apply({ input, position, atMs }: Command): unknown {
    this.applied++;
    const partition = this.partitions['partition' in input ? input.partition! : 0]!;
    switch (input.op) {
      case 'put':
        return this.change(input.key, input.value, position);
      case 'cas':
        return this.keys.get(input.key) === input.from && this.change(input.key, input.to, position);
      case 'delete':
        return Boolean(this.keys.get(input.key)) && this.change(input.key, null, position);
      case 'lease':
        this.keys.set(input.key, input.value);
        return this.extend(input.key, atMs);
      case 'renew': {
        const name = input.key ?? input.owner!;
        return this.leases.has(name) && !this.hasEnded(name, atMs) && this.extend(name, atMs);
      }
      case 'acquire':
        if (this.holder !== '' && !this.hasEnded(this.holder, atMs)) return false;
        this.holder = input.owner;
        return this.extend(input.owner, atMs) && position;
      case 'release':
        this.leases.set(input.owner, 0);
        return null;
      case 'append':
        partition.entries.push({ offset: position, value: input.value });
        return position;
      case 'commit':
        partition.committed = Math.max(partition.committed ?? 0, input.offset);
        return null;
      case 'trim':
        partition.trimmed = Math.max(partition.trimmed, input.before);
        return null;
      case 'add':
        this.set.add(input.value);
        return null;
      default:
        return this.read(input, atMs);
    }
  }

  private step(step: ListStep): readonly string[] | null {
    const list = this.lists.get(step.key) ?? [];
    if (step.op === 'read') return list;
    this.lists.set(step.key, [...list, step.value]);
    return null;
  }

  private change(key: string, value: string | null, revision: number): number {
    this.keys.set(key, value);
    this.events.push({ revision, key, value });
    return revision;
  }

  private extend(name: string, atMs: number): true {
    this.leases.set(name, atMs + LEASE_MS);
    return true;
  }

  private hasEnded(name: string, atMs: number): boolean {
    return atMs >= (this.leases.get(name) ?? Infinity);
  }
}
