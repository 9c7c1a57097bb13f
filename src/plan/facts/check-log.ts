/**
 * Each check hands in its evidence here. What a verdict calls checked or left out comes from these facts alone, so a
 * check that does not count is never claimed. Counting touches neither the trace nor the random numbers.
 */
import type { World } from '../../sim/world.ts';
import { type FactLog, factsIn } from './fact-log.ts';
import type { CheckKind, CheckPlace } from './facts.ts';

/** A place alone is the name of a member. */
type Where = string | Partial<Readonly<Record<keyof CheckPlace, string | number | undefined>>>;

function placeOf(where: Where): CheckPlace {
  const { member = '', partition = '', operation = '' } = typeof where === 'string' ? { member: where } : where;
  return { member: String(member), partition: String(partition), operation: String(operation) };
}

/** A check's `name` is the site of its failure wherever it has only one, because a retest looks for it by that. */
export class CheckLog {
  private readonly facts: FactLog;
  /** By kind, name and member. A rule counts at each state, where building the name of a fact would cost too much. */
  private readonly counters = new Map<CheckKind, Map<string, Map<string, { count: number }>>>();

  constructor(facts: FactLog) {
    this.facts = facts;
  }

  /** Counts comparisons that could have failed, whether or not they did. */
  compared(kind: CheckKind, name: string, where: Where = '', count = 1): void {
    if (count <= 0) return;
    if (typeof where === 'string') this.counterOf(kind, name, where).count += count;
    else this.facts.add('comparisons', { kind, name, ...placeOf(where) }, count);
  }

  /** The check is on, and its occasion has come. Unless some run compares something there, the result is inconclusive. */
  due(kind: CheckKind, name: string, why: string, where: Where = ''): void {
    this.facts.note('dueChecks', { kind, name, why, ...placeOf(where) });
  }

  /** Unless some run makes this check, it is listed as left out for this reason: it is off, or had no occasion. */
  leftOut(kind: CheckKind, name: string, why: string): void {
    this.facts.note('idleChecks', { kind, name, why });
  }

  private counterOf(kind: CheckKind, name: string, member: string): { count: number } {
    const names = this.counters.get(kind) ?? this.counters.set(kind, new Map()).get(kind)!;
    const members = names.get(name) ?? names.set(name, new Map()).get(name)!;
    let counter = members.get(member);
    if (counter === undefined) {
      counter = this.facts.counterOf('comparisons', { kind, name, ...placeOf(member) });
      members.set(member, counter);
    }
    return counter;
  }
}

const ofWorlds = new WeakMap<object, CheckLog>();

export function checksIn(world: Pick<World, 'marks'>): CheckLog {
  let log = ofWorlds.get(world);
  if (log === undefined) ofWorlds.set(world, (log = new CheckLog(factsIn(world))));
  return log;
}
