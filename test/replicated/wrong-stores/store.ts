/** A store with one true log of commands. Its wrong members answer some functions from a distorted copy of that log. */
import type { WorkloadInput } from '../../../src/engine/histories/workloads/attempt.ts';
import type { Combination } from './combinations.ts';
import { type Command, Replica } from './replica.ts';

export const SILENCE = 'silence';
export const JUNK = 'junk';

const READS = ['get', 'read', 'committed', 'list', 'dump', 'watch', 'poll', 'unwatch'];

export function isRead(input: WorkloadInput): boolean {
  return input.op === 'transact' ? input.steps.every(({ op }) => op === 'read') : READS.includes(input.op);
}

export function functionOf(input: WorkloadInput): string {
  return input.op === 'get' && input.key.startsWith('lease') ? 'leased' : input.op;
}

function invented(input: WorkloadInput): WorkloadInput {
  return JSON.parse(JSON.stringify(input), (name, value) => {
    if (name === 'offset') return value + 1e6;
    return ['value', 'to', 'owner'].includes(name) ? `${JUNK} ${value}` : value;
  });
}

export class Store {
  readonly truth = new Replica();
  private readonly commands: Command[] = [];
  private readonly how: Combination;
  /** It exists while the store misbehaves. */
  private copy: Replica | undefined;
  private beganMs: number | undefined;
  private heldBack: Command | undefined;

  constructor(how: Combination) {
    this.how = how;
  }

  misbehave(atMs: number): void {
    if (this.beganMs !== undefined) return;
    this.beganMs = atMs;
    this.copy = new Replica();
    for (const command of this.commands) this.applyToCopy(command, this.copy, false);
    if (this.heldBack !== undefined) this.copy.apply(this.heldBack);
    this.heldBack = undefined;
  }

  behave(): void {
    this.copy = undefined;
  }

  /** Returns the node's answer, and the right one. */
  perform(host: number, input: WorkloadInput, atMs: number): { output: unknown; right: unknown } {
    const copy = this.copyFor(host, functionOf(input));
    if (copy !== undefined && this.how.mistake === 'falls silent') return { output: SILENCE, right: null };
    if (isRead(input)) {
      const right = this.truth.read(input, atMs);
      // The clock of a stale copy stands still, so its leases never end.
      return { right, output: copy ? copy.read(input, this.how.mistake === 'is stale' ? this.beganMs! : atMs) : right };
    }
    // Positions are even, which leaves room for repeated and invented commands.
    const command = { input, position: 2 * (this.commands.length + 1), atMs };
    const wrong = copy && this.trial(copy, command);
    const right = this.truth.apply(command);
    this.commands.push(command);
    if (this.copy !== undefined) this.applyToCopy(command, this.copy, true);
    return { right, output: copy ? wrong : right };
  }

  /** What the node would answer to a write, without any effect. */
  wouldAnswer(host: number, input: WorkloadInput, atMs: number): unknown {
    const copy = this.copyFor(host, input.op);
    if (copy !== undefined && this.how.mistake === 'falls silent') return SILENCE;
    return this.trial(copy ?? this.truth, { input, position: 0, atMs });
  }

  stateOf(host: number): { commit_number: number } | null {
    const copy = this.copyFor(host, 'state');
    if (copy !== undefined && this.how.mistake === 'falls silent') return null;
    return { commit_number: (copy ?? this.truth).applied };
  }

  private copyFor(host: number, name: string): Replica | undefined {
    return this.how.members.includes(host) && this.how.functions.includes(name) ? this.copy : undefined;
  }

  /** A replica numbers a write by the commands that it has. */
  private trial(replica: Replica, command: Command): unknown {
    const scratch = Object.assign(new Replica(), structuredClone({ ...replica }));
    return scratch.apply({ ...command, position: 2 * (replica.applied + 1) });
  }

  private applyToCopy(command: Command, copy: Replica, isNew: boolean): void {
    for (const each of this.distorted(command, isNew)) copy.apply(each);
  }

  private distorted(command: Command, isNew: boolean): Command[] {
    const { mistake, period, sparesNew, seed } = this.how;
    const { input, position } = command;
    const { heldBack } = this;
    this.heldBack = undefined;
    if (heldBack !== undefined)
      return [
        { ...heldBack, input },
        { ...command, input: heldBack.input },
      ];
    if (mistake === 'is stale') return isNew ? [] : [command];
    if ((position / 2 + seed) % period !== 0 || (isNew && sparesNew)) return [command];
    if (mistake === 'reorders') this.heldBack = command;
    if (mistake === 'reorders' || mistake === 'loses') return [];
    const earlier = this.commands[Math.max(0, position / 2 - 4)]!;
    return [
      command,
      { ...command, position: position + 1, input: mistake === 'repeats' ? earlier.input : invented(input) },
    ];
  }
}
