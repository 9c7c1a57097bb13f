import type { Engine } from '../../engine/engine.ts';
import type { Act } from '../../engine/operations.ts';
import type { Property, RunEvent } from '../../engine/property.ts';
import type { FindingFacts } from '../../plan/finding-facts.ts';
import type { GatePlan } from '../../plan/plan.ts';
import type { CommandRecord } from '../../plan/result.ts';
import { SECOND, type Us } from '../../sim/time.ts';

/** What the gates are judged by: when the incident began to page, what the operator typed, what people did. */
export interface GateFacts {
  /** First firing of an alert that must fire, or -1. */
  readonly pagedUs: () => Us;
  readonly commands: () => readonly CommandRecord[];
  readonly acts: readonly Act[];
}

/**
 * INV-GATES-MET: acknowledgement, updates and escalations happen within their deadlines of virtual time, counted from the
 * page, or from the end of the step in which the operator learned what makes the gate apply. Judged while the incident is
 * open and once more when it closes; each gate is reported once.
 */
export class Gates implements Property {
  readonly id = 'INV-GATES-MET';
  private readonly engine: Engine;
  private readonly facts: GateFacts;
  private readonly plans: readonly GatePlan[];
  private readonly missed: Set<string>;
  private closed: boolean;

  constructor(engine: Engine, facts: GateFacts) {
    this.engine = engine;
    this.facts = facts;
    this.plans = engine.plan.gates ?? [];
    this.missed = new Set();
    this.closed = false;
  }

  /** A gate is missed as soon as its deadline has passed; what was to be done in any case, when the incident closes. */
  onEvent({ kind }: RunEvent): void {
    if (this.closed || (kind !== 'scraped' && kind !== 'closed')) return;
    this.closed = kind === 'closed';
    this.judge(this.closed);
  }

  private judge(closing: boolean): void {
    const { nowUs } = this.engine.world;
    for (const gate of this.plans) {
      const sinceUs = this.sinceUs(gate);
      if (sinceUs < 0 || this.missed.has(gate.id)) continue;
      const dueUs = this.overdueUs(gate, sinceUs, closing ? Number.MAX_SAFE_INTEGER : nowUs, nowUs);
      if (dueUs < 0) continue;
      this.missed.add(gate.id);
      this.engine.report(this.id, 'missed', {
        gate: gate.id,
        act: gate.act,
        about: gate.about,
        dueS: Math.floor(dueUs / SECOND),
      } satisfies FindingFacts);
    }
  }

  private sinceUs({ afterStep }: GatePlan): Us {
    if (afterStep === '') return this.facts.pagedUs();
    return this.facts.commands().find(({ step }) => step === afterStep)?.endedUs ?? -1;
  }

  /** The deadline that was not kept, or -1. `byUs` is the time at which something that is still owed counts as missed. */
  private overdueUs(gate: GatePlan, sinceUs: Us, byUs: Us, nowUs: Us): Us {
    const done = this.facts.acts.filter(
      ({ act, about, atUs }) => act === gate.act && (gate.about === '' || about === gate.about) && atUs >= sinceUs,
    );
    if (!gate.repeats) {
      const dueUs = sinceUs + gate.withinUs;
      const first = done[0];
      if (first !== undefined) return first.atUs > dueUs ? dueUs : -1;
      return (gate.whileOpen ? nowUs : byUs) > dueUs ? dueUs : -1;
    }
    let lastUs = sinceUs;
    for (const { atUs } of done) {
      if (atUs - lastUs > gate.withinUs) return lastUs + gate.withinUs;
      lastUs = atUs;
    }
    return nowUs - lastUs > gate.withinUs ? lastUs + gate.withinUs : -1;
  }
}
