import type { Engine } from '../../engine/engine.ts';
import { checksIn } from '../../plan/facts/check-log.ts';
import { ASKED, HELD } from '../../programs/supervisor/unit.ts';
import { itemAt } from '../../sim/invariant.ts';
import type { Property } from '../../system/definition/definition.ts';
import type { Evidence } from '../../system/run/evidence.ts';

type Claim = readonly [name: string, property: Property<unknown>];

/** The `properties` of a definition in one run. */
export class Claims {
  private readonly engine: Engine;
  private readonly evidence: Evidence;
  private readonly evaluate: (property: Property<unknown>) => boolean;
  /** Those that must always hold, and the others until they have held. */
  private readonly open: Set<Claim>;
  private readonly eventual: readonly Claim[];

  constructor(
    engine: Engine,
    evidence: Evidence,
    properties: Readonly<Record<string, Property<unknown> | false>>,
    evaluate: Claims['evaluate'],
  ) {
    this.engine = engine;
    this.evidence = evidence;
    this.evaluate = evaluate;
    this.open = new Set(Object.entries(properties).flatMap(([name, each]): Claim[] => (each ? [[name, each]] : [])));
    this.eventual = [...this.open].filter(([, { when }]) => when === 'eventually');
    for (const [name, { when }] of this.open) if (when === 'sometimes') engine.world.mark(ASKED + name, -1);
  }

  /** To be called when a service may have changed. */
  check(host: number): void {
    const { world } = this.engine;
    for (const claim of this.open) {
      const [name, { when }] = claim;
      if (when === 'always' && !this.holds(claim))
        this.engine.report('INV-ALWAYS', name, { brokenOn: itemAt(world.machines, host).name });
      if (when !== 'sometimes' || !this.holds(claim)) continue;
      this.open.delete(claim);
      world.mark(HELD + name, host);
    }
  }

  /** From now on, what must hold eventually must do so once more. */
  reopen(): void {
    for (const claim of this.eventual) this.open.add(claim);
  }

  /** The name of a property that must hold eventually, and has not held at any call of this method. */
  awaited(): string | undefined {
    const due = [...this.open].filter(([, { when }]) => when === 'eventually');
    for (const claim of due) if (this.holds(claim)) this.open.delete(claim);
    return due.find((claim) => this.open.has(claim))?.[0];
  }

  private holds([name, property]: Claim): boolean {
    let fact = false;
    checksIn(this.engine.world).compared('property', name);
    this.evidence.judge(name, this.evidence.failing('INV-ALWAYS'), () => (fact = this.evaluate(property)));
    return fact;
  }
}
