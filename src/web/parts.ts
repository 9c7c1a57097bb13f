import { resolved } from '../system/definition/defaults.ts';
import type { SystemDefinition } from '../system/definition/programs.ts';
import type { Checked, ServiceChecks, WebParts } from '../system/run/parts.ts';
import { Baseline, BuiltInChecks } from './checks/checks.ts';
import { SQLITE } from './sqlite/prepare.ts';

/** By what all runs of one prepared system share. */
const baselines = new WeakMap<object, Baseline>();

/** The first run of a system has no faults. */
function beginChecks(run: Checked, definition: SystemDefinition, system: object): ServiceChecks {
  const isFirst = !baselines.has(system);
  if (isFirst) baselines.set(system, new Baseline());
  return new BuiltInChecks(run, resolved(definition), baselines.get(system)!, isFirst);
}

export const WEB_PARTS: WebParts = { embedded: SQLITE, beginChecks };
