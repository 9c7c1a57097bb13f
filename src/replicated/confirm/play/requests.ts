/**
 * Fits recorded requests to a real history, and makes up those that a run adds. The checkers rely on clients that write
 * no value twice, commit and trim only what they have read, and poll a watch from where it has come to.
 */
import {
  type Attempt,
  isOk,
  itemsOf,
  type LogEntry,
  only,
  partitionOf,
  type WorkloadInput,
} from '../../../engine/histories/workloads/attempt.ts';
import type { WorkloadKind } from '../../../engine/histories/workloads/check.ts';
import { stream } from '../../../sim/random.ts';
import { scriptOf } from '../../scripts.ts';
import { keysMaxOf } from '../../workloads/key-value.ts';
import { positionAfter, type Steps } from '../../workloads/script.ts';
import type { Step } from '../schedule.ts';

const VALUE = /"v(\d+)"/g;
const KEY = /"k(\d+)"/g;

/** A key that the steps do not use, so that a further write hides no lost one. The workload may have none left. */
function spareKeyOf(workload: WorkloadKind, steps: string): string | undefined {
  const highest = [...steps.matchAll(KEY)].reduce((most, [, number]) => Math.max(most, Number(number)), 0);
  const isLimited = workload.kind === 'key-value' || workload.kind === 'register';
  return isLimited && (highest >= keysMaxOf(workload) || workload.kind === 'register') ? undefined : `k${highest + 1}`;
}

export class Requests {
  private readonly workload: WorkloadKind;
  private readonly history: readonly Attempt[];
  /** By the value of a repeated write: the recorded value for which it stands. */
  private readonly originals = new Map<string, string>();
  /** The other way round, for the writes that were acknowledged. */
  private readonly stored = new Map<string, string>();
  /** By the name of an open watch. */
  private readonly positions = new Map<string, number>();
  /** By partition: the highest offset that a read has returned. */
  private readonly consumed = new Map<number | undefined, number>();
  private readonly spareKey: string | undefined;
  private lastValue = 100;

  constructor(workload: WorkloadKind, history: readonly Attempt[], steps: readonly Step[]) {
    this.workload = workload;
    this.history = history;
    const text = JSON.stringify(steps);
    this.spareKey = spareKeyOf(workload, text);
    for (const [, number] of text.matchAll(VALUE)) this.lastValue = Math.max(this.lastValue, Number(number));
  }

  /** Whether a further write replaces a recorded one. */
  get overwrites(): boolean {
    return this.spareKey === undefined;
  }

  originalOf(value: string): string {
    return this.originals.get(value) ?? value;
  }

  /** Undefined for a request that makes no sense after the real answers. */
  fitted(input: WorkloadInput): WorkloadInput | undefined {
    const consumed = this.consumed.get('partition' in input ? input.partition : undefined);
    switch (input.op) {
      case 'cas':
        return { ...input, from: this.stored.get(input.from) ?? input.from };
      case 'commit':
        return consumed === undefined ? undefined : { ...input, offset: Math.min(input.offset, consumed) };
      case 'trim':
        return consumed === undefined ? undefined : { ...input, before: Math.min(input.before, consumed + 1) };
      case 'poll':
        return this.takePosition(input);
      default:
        return input;
    }
  }

  /** The same request with new values, or undefined if it must not be sent twice. */
  repeated(input: WorkloadInput): WorkloadInput | undefined {
    if (['watch', 'poll', 'lease', 'acquire'].includes(input.op)) return undefined;
    if (input.op === 'cas') return { ...input, to: this.newValue(input.to) };
    if (input.op === 'transact')
      return {
        ...input,
        steps: input.steps.map((step) => ('value' in step ? { ...step, value: this.newValue(step.value) } : step)),
      };
    return 'value' in input ? { ...input, value: this.newValue(input.value) } : input;
  }

  onOutcome(attempt: Attempt): void {
    const { input } = attempt;
    if (!isOk(attempt)) return;
    const written = input.op === 'cas' ? input.to : 'value' in input ? input.value : undefined;
    if (written !== undefined) this.stored.set(this.originalOf(written), written);
    if (input.op === 'watch') this.positions.set(input.watcher, input.from);
    if (input.op === 'poll' && Array.isArray(attempt.output))
      this.positions.set(input.watcher, positionAfter(attempt, input.from));
    const last = input.op === 'read' ? itemsOf<LogEntry>(attempt).at(-1)?.offset : undefined;
    if (last !== undefined)
      this.consumed.set(partitionOf(attempt), Math.max(last, this.consumed.get(partitionOf(attempt)) ?? 0));
  }

  /** Whether only the leader may be able to answer it. */
  isWrite({ op }: WorkloadInput): boolean {
    return ['put', 'cas', 'delete', 'append', 'add', 'transact', 'trim', 'commit', 'fill'].includes(op);
  }

  /** A write that changes nothing of what the recorded ones have stored, unless it `overwrites`. It may stand for a recorded value. */
  write(original?: string): WorkloadInput {
    const { workload, spareKey: key = 'k1' } = this;
    const value = this.newValue(original);
    switch (workload.kind) {
      case 'log':
        return { op: 'append', value, ...(workload.partitions !== undefined && { partition: 0 }) };
      case 'set':
        return { op: 'add', value };
      case 'transactions':
        return { op: 'transact', steps: [{ op: 'append', key, value }] };
      case 'lock':
        return { op: 'release', owner: `o${value.slice(1)}` };
      default:
        return { op: 'put', key, value };
    }
  }

  /** A request without an effect. */
  read(): WorkloadInput {
    if (this.workload.kind === 'lock') return this.write();
    return this.readAll().next().value as WorkloadInput;
  }

  /** Reads all data. Returns the reads that must lack nothing, or ends with the first that fails. */
  *readAll(): Steps<Attempt[]> {
    const { workload, history } = this;
    if (workload.kind === 'lock') return [];
    if (workload.kind === 'log' || workload.kind === 'set') {
      const reads = yield* scriptOf(workload, stream(0, 'confirm'), () => false).readAll!();
      const commits = only(history, 'commit').filter(isOk);
      for (const partition of new Set(commits.map(partitionOf)))
        if (reads.every(isOk)) reads.push(yield { op: 'committed', ...(partition !== undefined && { partition }) });
      return reads;
    }
    const ofLists = only(history, 'transact').flatMap(({ input }) => input.steps);
    const keys = new Set([
      'k1',
      ...[...only(history, 'put', 'cas').map(({ input }) => input), ...ofLists].map(({ key }) => key),
    ]);
    const reads: Attempt[] = [];
    for (const key of keys)
      if (reads.every(isOk))
        reads.push(
          yield workload.kind === 'transactions'
            ? { op: 'transact', steps: [{ op: 'read', key }] }
            : { op: 'get', key },
        );
    return reads;
  }

  /** A watch has one poll at a time, and none after one that has failed. */
  private takePosition(input: WorkloadInput & { op: 'poll' }): WorkloadInput | undefined {
    const from = this.positions.get(input.watcher);
    this.positions.delete(input.watcher);
    return from === undefined ? undefined : { ...input, from };
  }

  private newValue(original: string | undefined): string {
    const value = `v${++this.lastValue}`;
    if (original !== undefined) this.originals.set(value, original);
    return value;
  }
}
