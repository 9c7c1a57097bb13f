/**
 * Fits recorded requests to a real history, and has the workload's script generate those that a run adds.
 * The checkers rely on clients that write no value twice, commit and trim only what they have read, and poll a watch from
 * where it has come to.
 */
import {
  type Attempt,
  type Delivery,
  isOk,
  itemsOf,
  type LogEntry,
  partitionOf,
  type WorkloadInput,
} from '../../../engine/histories/workloads/attempt.ts';
import type { WorkloadKind } from '../../../engine/histories/workloads/check.ts';
import { stream } from '../../../sim/random.ts';
import { highestIn, positionAfter, type Script, type Steps } from '../../workloads/script.ts';
import { scriptOf, valuesAfter } from '../../workloads/scripts.ts';
import type { Step } from '../schedule.ts';

export class Requests {
  /** Whether a further write replaces a recorded one. */
  readonly overwrites: boolean;
  private readonly script: Script;
  private readonly draw = stream(0, 'confirm');
  private readonly fresh: () => string;
  /** By the value of a repeated write: the recorded value for which it stands. */
  private readonly originals = new Map<string, string>();
  /** The other way round, for the writes that were acknowledged. */
  private readonly stored = new Map<string, string>();
  /** The messages that were received, and that no request has acknowledged yet. */
  private readonly deliveries: Delivery[] = [];
  /** By the name of an open watch. */
  private readonly positions = new Map<string, number>();
  /** By partition: the highest offset that a read has returned. */
  private readonly consumed = new Map<number | undefined, number>();

  constructor(workload: WorkloadKind, steps: readonly Step[]) {
    const inputs = steps.flatMap((step) => (step.do === 'send' ? step.input : []));
    this.fresh = valuesAfter(highestIn(inputs, 'v'));
    this.script = scriptOf(workload, this.draw, () => false, { fresh: this.fresh });
    this.overwrites = this.script.continueAfter?.(inputs) === true;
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
      case 'acknowledge':
        return this.takeDelivery(input.message);
      case 'poll':
        return this.takePosition(input);
      default:
        return input;
    }
  }

  /** The same request with new values, or undefined if it must not be sent twice. */
  repeated(input: WorkloadInput): WorkloadInput | undefined {
    if (this.script.again !== undefined) return this.script.again(input);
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
    if (input.op === 'receive' && attempt.output !== null) this.deliveries.push(attempt.output as Delivery);
    if (input.op === 'watch') this.positions.set(input.watcher, input.from);
    if (input.op === 'poll' && Array.isArray(attempt.output))
      this.positions.set(input.watcher, positionAfter(attempt, input.from));
    const last = input.op === 'read' ? itemsOf<LogEntry>(attempt).at(-1)?.offset : undefined;
    if (last !== undefined)
      this.consumed.set(partitionOf(attempt), Math.max(last, this.consumed.get(partitionOf(attempt)) ?? 0));
  }

  /** Whether only the leader may be able to answer it. */
  isWrite({ op }: WorkloadInput): boolean {
    return ['put', 'cas', 'delete', 'append', 'add', 'transact', 'trim', 'commit', 'fill', 'enqueue', 'write'].includes(
      op,
    );
  }

  /** A write that changes nothing of what the recorded ones have stored, unless it `overwrites`. It may stand for a recorded value. */
  write(original?: string): WorkloadInput {
    const input = this.script.write(this.draw).next().value as WorkloadInput;
    if (original !== undefined) this.originals.set(`v${highestIn([input], 'v')}`, original);
    return input;
  }

  /** A request without an effect. */
  read(): WorkloadInput {
    return (this.script.readAll?.().next().value as WorkloadInput | undefined) ?? this.write();
  }

  /** Reads all data. Returns the reads that must lack nothing, or ends with the first that fails. */
  *readAll(): Steps<Attempt[]> {
    return this.script.readAll === undefined ? [] : yield* this.script.readAll();
  }

  /** A real receive may have got another message than the recorded one. The latest then takes its place. */
  private takeDelivery(message: string): WorkloadInput | undefined {
    const at = this.deliveries.findLastIndex(({ value }) => this.originalOf(value) === message);
    const [delivery] = this.deliveries.splice(at, 1);
    return delivery && { op: 'acknowledge', message: delivery.value, receipt: delivery.receipt };
  }

  /** A watch has one poll at a time, and none after one that has failed. */
  private takePosition(input: WorkloadInput & { op: 'poll' }): WorkloadInput | undefined {
    const from = this.positions.get(input.watcher);
    this.positions.delete(input.watcher);
    return from === undefined ? undefined : { ...input, from };
  }

  private newValue(original: string): string {
    const value = this.fresh();
    this.originals.set(value, original);
    return value;
  }
}
