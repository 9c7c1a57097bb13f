import type { World } from '../../sim/world.ts';
import type { Counted, Fact, FactKind, Facts, Flags, Totals } from './facts.ts';
import { FLAGS, FORMS, KINDS, TOTALS } from './names.ts';

type Entries<Kind extends FactKind> = Map<string, { readonly fact: Fact[Kind]; count: number }>;

/** Collects the facts of a run, or adds up those of many. */
export class FactLog {
  readonly totals = Object.fromEntries(TOTALS.map((total) => [total, 0])) as Record<keyof Totals, number>;
  readonly flags = new Set<keyof Flags>();
  private readonly entries = new Map<FactKind, unknown>();

  /** Returns the new count. A fact whose count falls to zero is gone. */
  add<Kind extends FactKind>(kind: Kind, fact: Fact[Kind], change = 1): number {
    const entries = this.entriesOf(kind);
    const name = FORMS[kind].write(fact);
    const entry = entries.get(name) ?? { fact, count: 0 };
    entry.count += change;
    if (entry.count > 0) entries.set(name, entry);
    else entries.delete(name);
    return entry.count;
  }

  /** For a fact that is counted very often. The caller must raise the count at once. */
  counterOf<Kind extends FactKind>(kind: Kind, fact: Fact[Kind]): { count: number } {
    const entries = this.entriesOf(kind);
    const name = FORMS[kind].write(fact);
    return entries.get(name) ?? entries.set(name, { fact, count: 0 }).get(name)!;
  }

  /** For a fact that holds or does not, however often it is noticed. */
  note<Kind extends FactKind>(kind: Kind, fact: Fact[Kind]): void {
    this.entriesOf(kind).set(FORMS[kind].write(fact), { fact, count: 1 });
  }

  remove<Kind extends FactKind>(kind: Kind, fact: Fact[Kind]): void {
    this.entriesOf(kind).delete(FORMS[kind].write(fact));
  }

  countOf<Kind extends FactKind>(kind: Kind, fact: Fact[Kind]): number {
    return this.entriesOf(kind).get(FORMS[kind].write(fact))?.count ?? 0;
  }

  /** In the order of their names. */
  list<Kind extends FactKind>(kind: Kind): Counted<Kind>[] {
    const sorted = [...this.entriesOf(kind)].sort(([one], [other]) => (one < other ? -1 : 1));
    return sorted.map(([, { fact, count }]) => ({ ...fact, count }));
  }

  /** Adds the totals, the flags and the lists of these kinds. */
  addAll(facts: Facts = {}, kinds: readonly FactKind[] = KINDS): this {
    for (const total of TOTALS) this.totals[total] += facts[total] ?? 0;
    for (const flag of FLAGS) if (facts[flag]) this.flags.add(flag);
    for (const kind of kinds) for (const fact of facts[kind] ?? []) this.add(kind, fact, fact.count);
    return this;
  }

  /** To be spread into a result. */
  result(): { readonly facts?: Facts } {
    const lists = KINDS.filter((kind) => this.entries.has(kind)).map((kind) => [kind, this.list(kind)] as const);
    const fields = [
      ...lists.filter(([, list]) => list.length > 0),
      ...Object.entries(this.totals).filter(([, count]) => count > 0),
      ...FLAGS.filter((flag) => this.flags.has(flag)).map((flag) => [flag, true]),
    ];
    return fields.length === 0 ? {} : { facts: Object.fromEntries(fields) };
  }

  private entriesOf<Kind extends FactKind>(kind: Kind): Entries<Kind> {
    if (!this.entries.has(kind)) this.entries.set(kind, new Map());
    return this.entries.get(kind) as Entries<Kind>;
  }
}

const ofWorlds = new WeakMap<object, FactLog>();

/** The facts of the run in this world. The world cannot hold them itself, because it knows nothing of what runs in it. */
export function factsIn(world: Pick<World, 'marks'>): FactLog {
  let log = ofWorlds.get(world);
  if (log === undefined) ofWorlds.set(world, (log = new FactLog()));
  return log;
}
