import type { SystemDefinition } from '../definition/programs.ts';
import type { Checked, ServiceChecks, WebParts } from '../run/parts.ts';
import { SQLITE } from '../sqlite/prepare.ts';
import { Baseline, BuiltInChecks } from './checks.ts';

/** By what all runs of one prepared system share. */
const baselines = new WeakMap<object, Baseline>();

/** The first run of a system has no faults. */
function beginChecks(run: Checked, definition: SystemDefinition, system: object): ServiceChecks {
  const isFirst = !baselines.has(system);
  if (isFirst) baselines.set(system, new Baseline());
  return new BuiltInChecks(run, definition, baselines.get(system)!, isFirst);
}

export const WEB_PARTS: WebParts = { embedded: SQLITE, beginChecks };
