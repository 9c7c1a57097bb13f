/**
 * The run without faults serves to generate plans, and for a cluster of Linux programs it costs as much as any other run. A
 * process that only runs given plans can do without it, if another process has found that the definition works.
 */
import { adapterOf, runtimeOf } from '../../replicated/adapters/placement.ts';
import { hasImage } from '../../system/definition/image-programs.ts';
import type { SystemDefinition } from '../../system/definition/programs.ts';

/** Upgrades are timed by the run without faults, and checks and Node services learn from it. */
export function canSkipFirstRun({ services, checks, journeys, keep }: SystemDefinition): boolean {
  const parts = Object.values(services ?? {}).flat();
  return (
    !(checks || journeys || keep) &&
    parts.every((part) => (Object(part).command || hasImage(part)) && !Object(part).upgradeTo)
  );
}

export function hasRealAdapter(definition: SystemDefinition): boolean {
  return definition.workload !== undefined && runtimeOf(adapterOf(definition)) === 'real';
}

/** The definition as the run without faults would have left it, where its adapter needs the real node. */
export function withRealAdapter(definition: SystemDefinition): SystemDefinition {
  const { workload } = definition;
  const given = workload && adapterOf(definition);
  if (given?.entry === undefined) return definition;
  return { ...definition, workload: { ...workload!, adapter: { runtime: 'real', ...given, entry: given.entry } } };
}
