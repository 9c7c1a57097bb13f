import { hash } from 'node:crypto';
import type { TrialPlan } from '../../plan/plan.ts';
import { masked } from '../../plan/secrets/masking.ts';

type Stored = TrialPlan['lessons'];

/** The name of a Redis key or of an outside call may have a secret in it, which must not get into a plan. */
class Names extends Set<string> {
  override add(name: string): this {
    return super.add(masked(name));
  }

  override has(name: string): boolean {
    return super.has(masked(name));
  }
}

/** What the search has learnt by watching the system. Columns are written `table.column`. A trial's plan carries it. */
export class SystemProfile {
  /** How long to wait until every poller has had its turn, and until work that a fault has broken off is taken up again. */
  patientMs = 0;
  recoveryMs = 0;
  /** Digests of the statements that the services also send while nobody asks for anything. */
  readonly background = new Set<string>();
  /** Columns that get a new id or token each time. Their values are compared up to renaming. */
  readonly generated = new Names();
  /** Columns that differ between equal runs in another way, such as an elapsed time. They only count as set or unset. */
  readonly arbitrary = new Names();
  /** Tables and columns that keep changing while the system is idle. A name that ends in a colon is a prefix. */
  readonly restless = new Names();
  /** Tables and columns that a slow timer has changed. */
  readonly unsettled = new Names();
  /** Tables that only record what has happened. */
  readonly logs = new Names();
  /** Columns that some statement reads, and those by which one chooses rows. */
  readonly read = new Names();
  readonly filters = new Names();
  /** Outside calls whose failure the service passes over. */
  readonly bestEffort = new Names();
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
