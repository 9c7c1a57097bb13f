/** Checks a whole definition, and adds the hosts from which its clients work. */

import { z } from 'zod';
import { operationsForm } from '../../runbooks/form.ts';
import { firstItem } from '../../sim/invariant.ts';
import { checkForm } from '../../system/definition/form.ts';
import { withWorkloadHosts, workloadHostsOf } from '../../system/definition/hosts.ts';
import { withInstances } from '../../system/definition/instances.ts';
import { RACES, userHostsOf, withUserHosts } from '../../system/definition/journeys.ts';
import type { SystemDefinition } from '../../system/definition/programs.ts';
import { ENTRY, PROGRAM, programsForm } from '../../system/definition/programs-form.ts';
import { STARTUP_KEYS } from '../../system/definition/startup-form.ts';
import { type Parts, partsFor } from '../../system/prepare/prepare.ts';
import { withGeneralFaults } from '../../system/prepare/servers.ts';
import type { WebParts } from '../../system/run/parts.ts';
import { programOfAdapter, withDriver } from '../adapters/placement.ts';
import { clusterRules } from './config-rules.ts';

export const OF_JOURNEYS = { journeys: z.array(ENTRY), users: z.int().min(1).max(20) };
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
export function wholeParts(name: string, given: SystemDefinition, hasUsers: boolean, web: WebParts): Promise<Parts> {
  const whole = withInstances(hasUsers ? withUserHosts(given) : withWorkload(given));
  return partsFor(name, whole, web, {
    check(general) {
      // The form asks for a program on each host, and those of the users have none.
      const users = hasUsers && Object.fromEntries(userHostsOf(given).map((host) => [host, 'none']));
      checkForm('defineSystem', FORM, users ? { ...general, clients: { ...general.clients, ...users } } : general);
      checkForm('defineSystem', clusterRules(true), given);
    },
    place: (host, own) => (workloadHostsOf(whole).includes(host) ? [withDriver(firstItem(own), host, given)] : own),
  });
}
