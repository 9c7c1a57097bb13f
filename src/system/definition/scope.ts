/** What the runs of a definition check, and what it has turned off, in the words of a verdict. */

import type { Scope } from '../../engine/system.ts';
import { THREAD_SLEEP } from '../../plan/sleeps.ts';
import { resolved } from './defaults.ts';
import { DISK_ERRORS, USUAL_FAULTS } from './definition.ts';
import type { SystemDefinition } from './programs.ts';
import { uncheckedInvariants, whyUnchecked } from './unchecked.ts';

type Row = readonly [words: string, holds: unknown, plain?: string];

const countOf = (parts: object | undefined): number => Object.keys(parts ?? {}).length;
const holding = (rows: readonly Row[]): string[] => rows.flatMap(([words, holds]) => (holds ? words : []));
const plainly = (rows: readonly Row[]): string[] =>
  rows.flatMap(([words, holds, plain = words]) => (holds ? plain : []));

/** `exposed` has the hosts that each kind of fault can hit, and `reported` the fields of the nodes' states. A run without faults shows both. */
export function scopeOf(
  definition: SystemDefinition,
  exposed?: Readonly<Record<string, readonly number[]>>,
  reported?: readonly string[],
): Scope {
  const { workload, clients, journeys, auditors, state, properties = {}, faults } = resolved(definition);
  const hasClient = workload !== undefined || countOf(clients) + countOf(journeys) + countOf(auditors) > 0;
  const lacks = (kind: string): boolean => !faults.some((each) => each === kind);
  const missing = USUAL_FAULTS.filter(lacks);
  const checks: Row[] = [
    [
      `the answers of the ${workload?.kind} workload`,
      workload,
      `that the ${workload?.kind} test clients get correct answers`,
    ],
    ["the clients' own assertions", hasClient && !workload],
    ["the nodes' states", state],
    ['your properties', Object.values(properties).some(Boolean)],
    ['atEnd', definition.atEnd],
    ['the built-in checks of services', definition.checks],
    ['services that stay down', definition.failOnCrash === 'none', 'that no service stays down'],
    ['crashes', definition.failOnCrash !== 'none', 'that nothing crashes by itself'],
  ];
  const unchecked = uncheckedInvariants(definition, reported);
  const turnedOff: Row[] = [
    [unchecked, unchecked !== ''],
    ['random power losses', lacks('host.power-loss')],
    [
      `${missing.length} of the ${USUAL_FAULTS.length} usual kinds of faults`,
      missing.length > 0,
      `${missing.length} of the ${USUAL_FAULTS.length} fault types that are on by default, as "faults" in defineSystem() omits them`,
    ],
    ['disk errors', workload && DISK_ERRORS.every(lacks), 'injected disk errors, which are off by default'],
    [
      'large values (valueBytesMax)',
      workload?.valueBytesMax === 0 && workload.kind !== 'lock',
      'large values, as the workload has no valueBytesMax',
    ],
    [
      `${THREAD_SLEEP}, which found no safe place: in Go, C, C++, Rust or Java, add libraries to "packages"`,
      !lacks(THREAD_SLEEP) && exposed?.[THREAD_SLEEP]?.length === 0,
    ],
    ['the last restart (finalRestart)', definition.finalRestart === false],
    ['failing on a crash (failOnCrash)', definition.failOnCrash === 'none'],
    ['the check for work (requireWork)', definition.requireWork === false],
    ['the check that writes need a quorum', definition.writesNeedQuorum === false],
    ...Object.entries(properties).map(([name, value]) => [`the property "${name}"`, value === false] as const),
  ];
  return {
    hasClient,
    ...(workload && { workload: workload.kind }),
    isInMemory: definition.finalRestart === false,
    unchecked,
    whyUnchecked: (signature) => whyUnchecked(definition, reported ?? [], signature),
    checks: holding(checks),
    turnedOff: holding(turnedOff),
    plain: { checks: plainly(checks), turnedOff: plainly(turnedOff) },
  };
}
