import { hash } from 'node:crypto';
import type { TrialPlan } from '../../plan/plan.ts';

type Stored = TrialPlan['lessons'];

/** What the search has learnt by watching the system. Columns are written `table.column`. A trial's plan carries it. */
export class SystemProfile {
  /** How long to wait until every poller has had its turn, and until work that a fault has broken off is taken up again. */
  patientMs = 0;
  recoveryMs = 0;
  /** Digests of the statements that the services also send while nobody asks for anything. */
  readonly background = new Set<string>();
  /** Columns that get a new id or token each time. Their values are compared up to renaming. */
  readonly generated = new Set<string>();
  /** Columns that differ between equal runs in another way, such as an elapsed time. They only count as set or unset. */
  readonly arbitrary = new Set<string>();
  /** Tables and columns that keep changing while the system is idle. A name that ends in a colon is a prefix. */
  readonly restless = new Set<string>();
  /** Tables and columns that a slow timer has changed. */
  readonly unsettled = new Set<string>();
  /** Tables that only record what has happened. */
  readonly logs = new Set<string>();
  /** Columns that some statement reads, and those by which one chooses rows. */
  readonly read = new Set<string>();
  readonly filters = new Set<string>();
  /** Outside calls whose failure the service passes over. */
  readonly bestEffort = new Set<string>();
  /** Statements that only come after an answer. They decide where to hold a request, so a plan does not need them. */
  readonly late = new Set<string>();
  private readonly digests = new Map<string, string>();

  static from(stored: Stored): SystemProfile {
    const profile = Object.assign(new SystemProfile(), { patientMs: stored.patientMs, recoveryMs: stored.recoveryMs });
    for (const name of SETS) for (const each of stored[name]) profile[name].add(each);
    return profile;
  }

  get stored(): Stored {
    const sets = Object.fromEntries(SETS.map((name) => [name, [...this[name]].sort()]));
    return {
      patientMs: this.patientMs,
      recoveryMs: this.recoveryMs,
      ...(sets as Record<(typeof SETS)[number], string[]>),
    };
  }

  digestOf(shape: string): string {
    if (!this.digests.has(shape)) this.digests.set(shape, hash('sha256', shape).slice(0, 8));
    return this.digests.get(shape)!;
  }

  isBackground(shape: string): boolean {
    return this.background.has(this.digestOf(shape));
  }

  isRestless(name: string): boolean {
    return this.restless.has(name) || this.restless.has(`${name.split(':').slice(0, 2).join(':')}:`);
  }
}

const SETS = [
  'background',
  'generated',
  'arbitrary',
  'restless',
  'unsettled',
  'logs',
  'read',
  'filters',
  'bestEffort',
] as const;
