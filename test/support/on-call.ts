import type { DefinedSystem } from '../../src/library/node.ts';
import { healthyPlan, visit } from '../../src/scenarios/rehearsal/visit.ts';
import { MINUTE } from '../../src/sim/time.ts';
import { prepared } from '../../src/systems/defined.ts';
import { register } from '../../src/systems/registry.ts';

/** Opens a healthy system, and gives a function that runs a script in it. */
export async function shellOn(defined: DefinedSystem) {
  register((await prepared(defined))!);
  const { shells } = visit(healthyPlan(defined.name, 1), null);
  return (script: string, host = 'operator') => shells.run(script, host, 5 * MINUTE)!;
}
