import type { World } from '../../sim/world.ts';
import type { SystemDefinition } from '../definition/programs.ts';
import { Baseline, BuiltInChecks, type Checked } from './checks.ts';
import { Exchanges } from './exchanges.ts';

/** By what all runs of one prepared system share. */
const baselines = new WeakMap<object, Baseline>();

export interface Watch {
  /** Undefined where nobody would read them. */
  readonly exchanges: Exchanges | undefined;
  readonly checks: BuiltInChecks | undefined;
}

/** Begins to read the clients' requests, and sets up the built-in checks of a run. The first run of a system has no faults. */
export function watch(
  run: Omit<Checked, 'exchanges'>,
  definition: SystemDefinition,
  system: object,
  world: World,
): Watch {
  if (!definition.checks && definition.atEnd === undefined) return { exchanges: undefined, checks: undefined };
  const exchanges = new Exchanges(world, run.services.length);
  world.network.taps.unshift(exchanges);
  if (!definition.checks) return { exchanges, checks: undefined };
  const isFirst = !baselines.has(system);
  if (isFirst) baselines.set(system, new Baseline());
  return { exchanges, checks: new BuiltInChecks({ ...run, exchanges }, definition, baselines.get(system)!, isFirst) };
}
