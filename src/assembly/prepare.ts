/** Puts a user's system together from its programs, its workload, its journeys and its scenarios. */

import { z } from 'zod';
import { type KnownSystem, knownSystem, tellWorkersOf } from '../campaign/known-systems.ts';
import type { System } from '../engine/system.ts';
import { secondsOf, withInstances } from '../races/instances.ts';
import { checkFirstPlay } from '../races/journeys/failure.ts';
import type { Journey } from '../races/journeys/journey.ts';
import { journeyBuilder } from '../races/journeys/subject.ts';
import { joined, readJourneys, userHostsOf, withUserHosts } from '../races/journeys/system.ts';
import { RACES, withTrials } from '../races/system.ts';
import { requireLoadableAdapter } from '../replicated/adapters/load-check.ts';
import { programOfAdapter, withDriver } from '../replicated/adapters/placement.ts';
import { onFittingRuntime } from '../replicated/adapters/runtime.ts';
import { CLUSTER_INCIDENTS } from '../replicated/incidents/incidents.ts';
import { REPLICATION } from '../replicated/replication.ts';
import { operationsForm } from '../runbooks/form.ts';
import { withScenarios } from '../runbooks/system.ts';
import { clusterRules } from '../system/definition/cluster-form.ts';
import { checkForm } from '../system/definition/form.ts';
import { partsOf, withWorkloadHosts, workloadHostsOf } from '../system/definition/hosts.ts';
import type { SystemDefinition } from '../system/definition/programs.ts';
import { ENTRY, PROGRAM, programsForm } from '../system/definition/programs-form.ts';
import { requireUsedSettings } from '../system/definition/settings.ts';
import { STARTUP_KEYS, withStartup } from '../system/definition/startup-form.ts';
import { blamingCertificates } from '../system/prepare/certificates.ts';
import {
  type Builder,
  builderFor,
  type Parts,
  partsFor,
  prepareWith,
  systemOf,
  withProcessRules,
} from '../system/prepare/prepare.ts';
import { withGeneralFaults } from '../system/prepare/servers.ts';
import { pathOf } from '../system/programs/images.ts';
import { canSkipFirstRun, hasRealAdapter, skippingFirstRun, withRealAdapter } from './known.ts';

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
  return { ...withWorkloadHosts(given, programOfAdapter(given)), episodes: 1, shareBoots: false };
}

/** The parts of a definition with the hosts of its workload, or with `hasUsers` those of a journey's users. */
export function wholeParts(name: string, given: SystemDefinition, hasUsers: boolean): Promise<Parts> {
  const whole = withInstances(hasUsers ? withUserHosts(given) : withWorkload(given));
  return partsFor(name, whole, {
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
  known: KnownSystem | undefined = knownSystem(name),
): Promise<System> {
  const whole = withStartup(given);
  if (known !== undefined)
    return prepareWith(name, known.hasRealAdapter ? withRealAdapter(whole) : whole, (each) =>
      prepare(name, each, true),
    );
  return onFittingRuntime(whole, (fitting) =>
    prepareWith(name, fitting, async (definition) => {
      const system = await prepare(name, definition, false);
      const isPlain = definition === fitting && canSkipFirstRun(definition);
      tellWorkersOf(name, isPlain ? { hasRealAdapter: hasRealAdapter(definition) } : undefined);
      return system;
    }),
  );
}

async function plainSystemOf(parts: Parts, isKnown: boolean): Promise<System> {
  const make = (build: Builder): Promise<System> => systemOf(parts, build, REPLICATION);
  const build = builderFor(parts);
  if (!isKnown) return blamingCertificates(parts.hosts.flat(), build, make);
  // No report may speak of a run that has not happened.
  const { firstRun: _, ...system } = await make(skippingFirstRun(build));
  return system;
}

async function prepare(name: string, given: SystemDefinition, isKnown: boolean): Promise<System> {
  if (given?.journeys !== undefined) checkForm('defineSystem', z.looseObject(OF_JOURNEYS).partial(), given);
  const journeys = readJourneys((given?.journeys ?? []).map(pathOf));
  const parts = await wholeParts(name, given, journeys.length > 0);
  requireUsedSettings(given, parts.hosts.flat());
  if (!isKnown) await requireLoadableAdapter(parts);
  const { definition, programs, servers, compiled } = parts;
  const systems = new Map<Journey, System>();
  for (const journey of journeys)
    systems.set(journey, await systemOf(parts, journeyBuilder(parts, journey, true), REPLICATION, checkFirstPlay));
  const whole = journeys.length > 0 ? joined(systems, given) : await plainSystemOf(parts, isKnown);
  const kept = await withProcessRules(whole, parts);
  const byHost = new Map(partsOf(definition).map(([host], id) => [host, programs[id]!]));
  const { ignore = [], isolate = false } = given.races ?? {};
  const settings = { ignore, isolate, seconds: secondsOf(given) };
  return withScenarios(journeys.length > 0 ? withTrials(kept, settings) : kept, given, {
    programs: byHost,
    servers,
    compiled,
    pathOf,
    replication: REPLICATION,
    incidents: given.workload && CLUSTER_INCIDENTS,
  });
}
