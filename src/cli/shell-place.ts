/** Where `shell`, `runbook` and `reference` work: in a healthy system or within a scenario, and on which host. */

import { systemIds, systemOf, usualSystemId } from '../cluster/registry/registry.ts';
import type { Engine } from '../commands/runner/engine.ts';
import type { RunPlan, Variant } from '../plan/plan.ts';
import { UserError } from '../plan/user-error.ts';
import { healthyPlan, type Visit } from '../scenarios/running/visit.ts';
import { DEFAULT_SEED, type Seeds, selectEntries } from '../scenarios/selection/select.ts';

export interface Place {
  readonly system: string | null;
  readonly scenario: string | null;
  readonly variant: Variant;
  readonly seed: Seeds;
}

/** The system that `--system` names, or else the config's. */
export function chosenSystem(system: string | null): string {
  if (system === null) return usualSystemId();
  if (systemIds().includes(system)) return system;
  throw new UserError(
    `there is no system ${system}`,
    `use one of ${systemIds().join(', ')}, or name the module of your own with --config`,
  );
}

export async function planOf({ system, scenario, variant, seed }: Place, engine: Engine): Promise<RunPlan> {
  const number = seed.kind === 'range' ? seed.from : DEFAULT_SEED;
  if (scenario === null) return healthyPlan(chosenSystem(system), number);
  const source = await engine.source();
  const [entry] = selectEntries({ scenarios: [scenario], system: null }, source.list());
  if (entry?.variants.includes(variant) !== true) {
    throw new UserError(
      `${scenario} has no variant ${variant}`,
      '`firedrill list` shows the scenarios and their variants',
    );
  }
  if (system !== null && system !== entry.system)
    throw new UserError(`${scenario} is a scenario of ${entry.system}, not of ${system}`, 'leave out --system');
  return source.plan(entry.id, variant, number);
}

/** The hosts that one can log in to. */
export function loginHosts({ engine: { plan } }: Visit): string[] {
  const hosts = systemOf(plan).hosts(plan);
  return hosts.filter(({ role }) => role !== 'client').map(({ name }) => name);
}

/** The host that `--on` names, or else the operator's. */
export function hostOf(visited: Visit, on: string | null): string {
  const { plan } = visited.engine;
  const hosts = systemOf(plan).hosts(plan);
  const wanted = on ?? hosts.find(({ role }) => role === 'operator')?.name ?? '';
  const host = visited.shells.reach.resolveHost(wanted);
  if (host === null) throw new UserError(`there is no host ${wanted}`, `use one of ${loginHosts(visited).join(', ')}`);
  return host;
}
