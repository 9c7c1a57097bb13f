/** What the checks that every system has hand in when its run is over, and the faults that its definition allows. */

import { checksIn } from '../../plan/facts/check-log.ts';
import { factsIn } from '../../plan/facts/fact-log.ts';
import { AT_END, LAST_POWER_LOSS, LAST_RESTART, NO_CRASH, WRITES_NEED_QUORUM } from '../../plan/facts/facts.ts';
import { THREAD_SLEEP } from '../../plan/sleeps.ts';
import type { Server } from '../../programs/servers/server.ts';
import type { Resolved } from '../definition/defaults.ts';
import { DISK_ERRORS, USUAL_FAULTS } from '../definition/definition.ts';
import type { SystemDefinition } from '../definition/programs.ts';
import { accountForSettings } from '../definition/settings.ts';
import type { Baseline } from '../planner/draw.ts';
import { wantedOf } from '../planner/server-choices.ts';
import type { PhasedSubject } from './phases.ts';

const OMITTED = '"faults" in the config omits them';

export function accountForSystem(subject: PhasedSubject): void {
  const { world, servers, clients } = subject;
  const definition = subject.definition as Resolved<SystemDefinition>;
  const checks = checksIn(world);
  const nameOf = (host: number): string => world.machines[host]!.name;
  // The output and the end of a service are watched for as long as it runs.
  for (const name of servers.map(nameOf)) {
    for (const { source } of definition.logLines?.fatal ?? []) checks.compared('fatal-line', source, name);
    if (definition.failOnCrash !== 'none') checks.compared('other', NO_CRASH, name);
  }
  for (const host of definition.workload === undefined ? clients : [])
    if (subject.pending([host]) === '') checks.compared('other', "the clients' own assertions", nameOf(host));
  if (definition.failOnCrash === 'none') checks.leftOut('other', NO_CRASH, 'failOnCrash is "none"');
  if (definition.atEnd !== undefined) checks.leftOut('other', AT_END, 'no run got that far');
  if (subject.lastRestart !== undefined) checks.compared('recovery', LAST_RESTART);
  if (subject.lastRestart === 'power loss') checks.compared('recovery', LAST_POWER_LOSS);
  if (definition.finalRestart === false) checks.leftOut('other', LAST_RESTART, 'finalRestart is false');
  if (definition.requireWork === false) checks.leftOut('other', 'the check for work', 'requireWork is false');
  if (definition.writesNeedQuorum === false) checks.leftOut('other', WRITES_NEED_QUORUM, 'writesNeedQuorum is false');
  accountForFaults(subject);
  accountForSettings(factsIn(world), definition, subject.engine.plan);
}

function accountForFaults({ world, definition: { faults, workload } }: PhasedSubject): void {
  const checks = checksIn(world);
  const lacks = (kind: string): boolean => !faults.some((each) => each === kind);
  const missing = USUAL_FAULTS.filter(lacks);
  if (faults.length > 0) factsIn(world).note('allowedFaults', { kinds: faults });
  if (lacks('host.power-loss')) checks.leftOut('other', 'random power losses', OMITTED);
  if (missing.length > 0)
    checks.leftOut(
      'other',
      `${missing.length} of the ${USUAL_FAULTS.length} fault types that are on by default`,
      OMITTED,
    );
  if (workload !== undefined && DISK_ERRORS.every(lacks))
    checks.leftOut('other', 'injected disk errors', 'they are off by default');
}

/** `targets` are the hosts with faults of their own, and `exposed` has the hosts that each kind can hit. */
export function accountForPrograms(
  { world, definition }: PhasedSubject,
  targets: Iterable<Pick<Server, 'faults'>>,
  exposed: Baseline['exposed'],
): void {
  for (const server of targets) {
    const kinds = wantedOf({ definition }, { server }).map(({ kind }) => kind);
    const omitted = server.faults.flatMap(({ kind, isOptIn }) => (isOptIn || kinds.includes(kind) ? [] : kind));
    if (kinds.length > 0) factsIn(world).note('allowedFaults', { kinds });
    if (omitted.length > 0) checksIn(world).leftOut('other', omitted.join(', '), OMITTED);
  }
  if (definition.faults.includes(THREAD_SLEEP) && exposed?.[THREAD_SLEEP]?.length === 0) {
    const why = 'it found no safe place: in Go, C, C++, Rust or Java, add libraries to "packages"';
    checksIn(world).leftOut('other', THREAD_SLEEP, why);
  }
}
