import { findSystem } from '../../cluster/registry/registry.ts';
import type { Mistake, Path } from '../../plan/input/diagnostics.ts';
import { replicatedSystem } from './own-defaults.ts';
import type { Scenario } from './schema.ts';

const PARTS: readonly Path[] = [[], ['variants', 'safe'], ['variants', 'literal']];

/** The keys that would have no effect. `written` is the file's value before any default was filled in. */
export function ignoredKeys(written: unknown, scenario: Scenario): Mistake[] {
  const reject = (key: Path, problem: string): Mistake[] =>
    PARTS.map((part) => [...part, ...key])
      .filter((path) => path.reduce((value, name) => Object(value)[name], written) !== undefined)
      .map((path) => ({ path, problem, remedy: 'leave it out', atKey: true }));
  const { system, variants } = scenario;
  const parts = [scenario, variants.safe ?? {}, variants.literal ?? {}];
  const stepsMax = (phase: 'prepare' | 'diagnose' | 'resolve'): number =>
    Math.max(...parts.map((part) => part[phase]?.length ?? 0));
  const hasOperator = stepsMax('prepare') + stepsMax('diagnose') + stepsMax('resolve') > 0;
  const ofSteps = (['prepare', 'diagnose'] as const).flatMap((phase) =>
    Array.from({ length: stepsMax(phase) }, (_, at): Path => [phase, at, 'not_load_bearing']),
  );
  return [
    ...(findSystem(system)?.ignores ?? []).flatMap((key) => reject(key.split('.'), `${system} ignores this key`)),
    ...(hasOperator ? [] : reject(['operator'], 'has no effect, because the scenario has no steps')),
    ...(replicatedSystem(system)
      ? []
      : reject(['operator', 'requires'], 'has an effect only on a system with a workload')),
    ...ofSteps.flatMap((path) => reject(path, 'has an effect only on a step under resolve')),
  ];
}
