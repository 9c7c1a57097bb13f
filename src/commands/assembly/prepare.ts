/** Puts a user's system together from its programs, its workload, its journeys and its scenarios. */

import { z } from 'zod';
import { type KnownSystem, knownSystem, tellWorkersOf } from '../../campaign/workers/known-systems.ts';
import type { System } from '../../engine/system.ts';
import type { BaselineUse } from '../../engine/systems/defined.ts';
import { valuesText } from '../../plan/chosen-values.ts';
import { onFittingRuntime } from '../../replicated/adapters/runtime.ts';
import { withFittingPromises } from '../../replicated/checks/promises.ts';
import { CLUSTER_INCIDENTS } from '../../replicated/incidents/incidents.ts';
import { REPLICATION } from '../../replicated/replication.ts';
import { OF_JOURNEYS, wholeParts } from '../../replicated/run/whole-parts.ts';
import { withScenarios } from '../../runbooks/system.ts';
import { clusterDefinitionsOf, isVarying } from '../../system/definition/clusters.ts';
import type { GivenDefinition } from '../../system/definition/defined.ts';
import { checkForm } from '../../system/definition/form.ts';
import { partsOf } from '../../system/definition/hosts.ts';
import type { SystemDefinition } from '../../system/definition/programs.ts';
import { declareTextsOf } from '../../system/definition/secrets.ts';
import { placeOf, requireUsedSettings } from '../../system/definition/settings.ts';
import { withStartup } from '../../system/definition/startup-form.ts';
import { Build } from '../../system/prepare/inputs.ts';
import { requireCurrentNode } from '../../system/prepare/node-version.ts';
import { NOTHING_LEARNED, type Parts, runnableOf, systemOf, withProcessRules } from '../../system/prepare/prepare.ts';
import { SavedDisks, withSavedDisks } from '../../system/prepare/saved-disks.ts';
import { definitionWithout, orFallingBack } from '../../system/programs/fallbacks.ts';
import { WEB_PARTS } from '../../web/parts.ts';
import { systemOfClusters } from './clusters.ts';
import { baselineOf } from './kept-baseline.ts';
import { canSkipFirstRun, hasRealAdapter, withRealAdapter } from './known.ts';

/** The system of what `defineSystem` was given, which may be several clusters. */
export async function prepareDefinition(name: string, given: GivenDefinition, use: BaselineUse): Promise<System> {
  if (!isVarying(given)) return preparePrograms(name, given, use);
  const definitions = clusterDefinitionsOf(given);
  const isOutlineEnough = use === 'none' || knownSystem(name) !== undefined;
  const outline = (definition: SystemDefinition): Promise<System> => preparePrograms(name, definition, 'none');
  const whole = (definition: SystemDefinition): Promise<System> => preparePrograms(name, definition, use);
  return systemOfClusters(definitions, { outline, ...(!isOutlineEnough && { whole }), isEager: use === 'fresh' });
}

/** Each cluster has saved disks of its own. */
const keyOf = (name: string, definition: SystemDefinition): string =>
  [name, valuesText(placeOf(Object(definition))?.values ?? {})].join(' ').trim();

/** A worker may be older than the preparation of its plan's cluster. It then sets up that cluster's disks by itself. */
const knownOf = (name: string, definition: SystemDefinition): KnownSystem | undefined =>
  knownSystem(keyOf(name, definition)) ?? knownSystem(name);

/** A system that is `known` makes no run without faults, and so can only run given plans. */
export function preparePrograms(
  name: string,
  given: SystemDefinition,
  use: BaselineUse = 'fresh',
  known: KnownSystem | undefined = knownOf(name, given),
): Promise<System> {
  const whole = withStartup(withFittingPromises(given));
  declareTextsOf(name, whole);
  if (known !== undefined || use === 'none')
    return prepare(name, known?.hasRealAdapter ? withRealAdapter(whole) : whole, 'none', new SavedDisks(known?.disks));
  const key = keyOf(name, given);
  tellWorkersOf(key, undefined);
  return onFittingRuntime(whole, (fitting) =>
    orFallingBack(
      async () => {
        const disks = new SavedDisks();
        const system = await prepare(name, fitting, use, disks);
        const shown = canSkipFirstRun(fitting) ? { hasRealAdapter: hasRealAdapter(fitting) } : undefined;
        tellWorkersOf(name, shown);
        tellWorkersOf(key, shown && { ...shown, disks: disks.key });
        return system;
      },
      (reason) => prepare(name, definitionWithout(fitting, reason), 'fresh', new SavedDisks()),
      ({ firstRun }) => firstRun?.noWork === '' && !firstRun.hasFailed,
    ),
  );
}

async function systemOfParts(parts: Parts, use: BaselineUse, disks: SavedDisks): Promise<System> {
  const runnable = runnableOf(parts, REPLICATION);
  return systemOf(parts, runnable, use === 'none' ? NOTHING_LEARNED : await baselineOf(parts, use, disks));
}

async function prepare(name: string, given: SystemDefinition, use: BaselineUse, disks: SavedDisks): Promise<System> {
  requireCurrentNode();
  if (given?.journeys !== undefined) checkForm('defineSystem', z.looseObject(OF_JOURNEYS).partial(), given);
  const journeys = given?.journeys?.length ? new (await import('./journeys.ts')).Journeys(given) : undefined;
  const parts = await wholeParts(name, given, journeys !== undefined, WEB_PARTS);
  requireUsedSettings(given, parts.hosts.flat());
  if (disks.key !== undefined) disks.openWith(disks.key, new Build(parts));
  const { definition, programs } = parts;
  const byHost = new Map(partsOf(definition).map(([host], id) => [host, programs[id]!]));
  const whole = await (journeys?.systemOf(parts, use) ?? systemOfParts(parts, use, disks));
  const ruled = use === 'none' ? whole : await withProcessRules(whole, parts);
  const system = await withScenarios(journeys?.withTrials(ruled) ?? ruled, given, {
    ...parts,
    programs: byHost,
    replication: REPLICATION,
    incidents: given.workload && CLUSTER_INCIDENTS,
  });
  return withSavedDisks(system, runnableOf(parts, REPLICATION), definition, disks);
}
