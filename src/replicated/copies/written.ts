/** The values that the clients have written, and which of them the cluster still owes. */
import { type Attempt, isOk, type WorkloadInput } from '../../engine/histories/workloads/attempt.ts';
import { SECOND, type Us } from '../../sim/time.ts';
import { BEFORE_FIRST_VALUE } from './scan.ts';

/** A write without an answer is not expected to take effect later than this. */
const DOUBT_US: Us = 2 * SECOND;

/** The numbers of the values that an operation stores. */
export function valuesOf({ input }: Attempt): number[] {
  const steps = input.op === 'transact' ? input.steps : [input];
  const names = steps.flatMap((step) => ('value' in step ? step.value : 'to' in step ? step.to : []));
  return names.flatMap((name) => Number(name.slice(1)) || []);
}

/** The key, or the partition of a log. */
const subjectOf = (input: WorkloadInput): unknown => Reflect.get(input, 'key') ?? Reflect.get(input, 'partition');

export class Written {
  readonly acknowledged = new Map<number, Attempt>();
  private readonly history: readonly Attempt[];
  /** By subject: the operations that may make a value obsolete. */
  private readonly rivals = new Map<unknown, Attempt[]>();
  private known = 0;
  private newest = BEFORE_FIRST_VALUE;

  constructor(history: readonly Attempt[]) {
    this.history = history;
  }

  get highest(): number {
    this.readHistory();
    return this.newest;
  }

  /** Whether the value is acknowledged, and a checker would miss it. */
  isOwed(value: number): boolean {
    const own = this.acknowledged.get(value);
    if (own === undefined) return false;
    this.readHistory();
    const { input, output, callUs } = own;
    const replaces = (rival: Attempt): boolean => {
      if (rival === own || rival.outcome === 'not-done' || rival.output === false) return false;
      if (rival.input.op === 'trim') return typeof output !== 'number' || rival.input.before > output;
      return isOk(rival) ? rival.returnUs! >= callUs : rival.callUs >= callUs - DOUBT_US;
    };
    return this.rivals.get(subjectOf(input))?.findLast(replaces) === undefined;
  }

  private readHistory(): void {
    for (; this.known < this.history.length; this.known++) {
      const attempt = this.history[this.known]!;
      this.newest = Math.max(this.newest, ...valuesOf(attempt));
      if (!['put', 'cas', 'delete', 'trim'].includes(attempt.input.op)) continue;
      const subject = subjectOf(attempt.input);
      if (!this.rivals.has(subject)) this.rivals.set(subject, []);
      this.rivals.get(subject)!.push(attempt);
    }
  }
}
