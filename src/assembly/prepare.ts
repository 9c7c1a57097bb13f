/** Puts a user's system together from its programs, its workload, its journeys and its scenarios. */

import { z } from 'zod';
import { type KnownSystem, knownSystem, tellWorkersOf } from '../campaign/workers/known-systems.ts';
import type { System } from '../engine/system.ts';
import type { BaselineUse } from '../engine/systems/defined.ts';
import { programOfAdapter, withDriver } from '../replicated/adapters/placement.ts';
import { onFittingRuntime } from '../replicated/adapters/runtime.ts';
import { CLUSTER_INCIDENTS } from '../replicated/incidents/incidents.ts';
import { REPLICATION } from '../replicated/replication.ts';
import { operationsForm } from '../runbooks/form.ts';
import { withScenarios } from '../runbooks/system.ts';
import { clusterRules } from '../system/definition/cluster-form.ts';
import { checkForm } from '../system/definition/form.ts';
import { partsOf, withWorkloadHosts, workloadHostsOf } from '../system/definition/hosts.ts';
import { withInstances } from '../system/definition/instances.ts';
import { RACES, userHostsOf, withUserHosts } from '../system/definition/journeys.ts';
import type { SystemDefinition } from '../system/definition/programs.ts';
import { ENTRY, PROGRAM, programsForm } from '../system/definition/programs-form.ts';
import { declareSecretsOf } from '../system/definition/secrets.ts';
import { requireUsedSettings } from '../system/definition/settings.ts';
import { STARTUP_KEYS, withStartup } from '../system/definition/startup-form.ts';
import {
  NOTHING_LEARNED,
  type Parts,
  partsFor,
  runnableOf,
  systemOf,
  withProcessRules,
} from '../system/prepare/prepare.ts';
import { withGeneralFaults } from '../system/prepare/servers.ts';
import { definitionWithout, orFallingBack } from '../system/programs/fallbacks.ts';
import { SQLITE } from '../system/sqlite/prepare.ts';
import { baselineOf } from './kept-baseline.ts';
import { canSkipFirstRun, hasRealAdapter, withRealAdapter } from './known.ts';

const OF_JOURNEYS = { journeys: z.array(ENTRY), users: z.int().min(1).max(20) };
const FORM = programsForm({
  ...OF_JOURNEYS,
  ...STARTUP_KEYS,
  races: RACES,
  operations: z.lazy(() => operationsForm(ENTRY, PROGRAM)),
});

function withWorkload(given: SystemDefinition): SystemDefinition {
  if (given?.workload === undefined) return given;
  checkForm('defineSystem', FORM, { ...withGeneralFaults(given), outside: undefined });
  return { ...withWorkloadHosts(given, programOfAdapter(given)), shareBoots: false };
}

/** The parts of a definition with the hosts of its workload, or with `hasUsers` those of a journey's users. */
export function wholeParts(name: string, given: SystemDefinition, hasUsers: boolean): Promise<Parts> {
  const whole = withInstances(hasUsers ? withUserHosts(given) : withWorkload(given));
  return partsFor(name, whole, SQLITE, {
    check(general) {
      // The form asks for a program on each host, and those of the users have none.
      const users = hasUsers && Object.fromEntries(userHostsOf(given).map((host) => [host, 'none']));
      checkForm('defineSystem', FORM, users ? { ...general, clients: { ...general.clients, ...users } } : general);
      checkForm('defineSystem', clusterRules(true), given);
    },
    place: (host, own) => (workloadHostsOf(whole).includes(host) ? [withDriver(own[0]!, host, given)] : own),
  });
}

/** A system that is `known` makes no run without faults, and so can only run given plans. */
export function preparePrograms(
  name: string,
  given: SystemDefinition,
  use: BaselineUse = 'fresh',
  known: KnownSystem | undefined = knownSystem(name),
): Promise<System> {
  const whole = withStartup(given);
  declareSecretsOf(name, whole);
  if (known !== undefined || use === 'none')
    return prepare(name, known?.hasRealAdapter ? withRealAdapter(whole) : whole, 'none');
  tellWorkersOf(name, undefined);
  return onFittingRuntime(whole, (fitting) =>
    orFallingBack(
      async () => {
        const system = await prepare(name, fitting, use);
        if (canSkipFirstRun(fitting)) tellWorkersOf(name, { hasRealAdapter: hasRealAdapter(fitting) });
        return system;
      },
      (reason) => prepare(name, definitionWithout(fitting, reason), 'fresh'),
      ({ firstRun }) => firstRun?.noWork === '' && !firstRun.hasFailed,
    ),
  );
}

async function systemOfParts(parts: Parts, use: BaselineUse): Promise<System> {
  const runnable = runnableOf(parts, REPLICATION);
  return systemOf(parts, runnable, use === 'none' ? NOTHING_LEARNED : await baselineOf(parts, use));
}

async function prepare(name: string, given: SystemDefinition, use: BaselineUse): Promise<System> {
  if (given?.journeys !== undefined) checkForm('defineSystem', z.looseObject(OF_JOURNEYS).partial(), given);
  const journeys = given?.journeys?.length ? new (await import('./journeys.ts')).Journeys(given) : undefined;
  const parts = await wholeParts(name, given, journeys !== undefined);
  requireUsedSettings(given, parts.hosts.flat());
  const { definition, programs } = parts;
  const byHost = new Map(partsOf(definition).map(([host], id) => [host, programs[id]!]));
  const whole = await (journeys?.systemOf(parts, use) ?? systemOfParts(parts, use));
  const ruled = use === 'none' ? whole : await withProcessRules(whole, parts);
  return withScenarios(journeys?.withTrials(ruled) ?? ruled, given, {
    ...parts,
    programs: byHost,
    replication: REPLICATION,
    incidents: given.workload && CLUSTER_INCIDENTS,
  });
}
