/** For a bug report: the requests and the faults with which a person can try to repeat a failure by hand. */
import { isDeepStrictEqual } from 'node:util';
import { isOfWatch } from '../../engine/histories/workloads/attempt.ts';
import type { FailedRun } from '../../engine/narrator.ts';
import { eventsOf } from '../../engine/recorded-events.ts';
import type { System } from '../../engine/system.ts';
import { partOf } from '../../faults/kind.ts';
import { countText } from '../../plan/count-text.ts';
import { ROUND } from '../../plan/rounds.ts';
import { masked } from '../../plan/secrets/masking.ts';
import { allFaultMoments, type FaultMoment } from '../../report/explain/fault-moments.ts';
import { cut, listText } from '../../report/explain/words.ts';
import { type Explanation, faultsInSteps, secondsText } from '../../report/explanation.ts';
import { wrappedCell } from '../../report/fitted-table.ts';
import type { ReportListing } from '../../report/model.ts';
import { type Recipe, recipeOf } from './standard-tools.ts';

const [REQUESTS_MAX, UNTESTED_MAX, LENGTH_MAX, COLUMNS] = [8, 2, 240, 92];
const DISK_ERRORS = ['EIO', 'ENOSPC'];
const NOT_RUN =
  'This recipe was not run. The timing of real processes differs, so it may take many tries. PID is the process of the node, and FILE is the file of the call.';

const wrapped = (text: string, indent = ''): string[] =>
  wrappedCell(masked(text), COLUMNS)
    .split('\n')
    .map((line, at) => (at === 0 ? indent : indent || '  ') + line);

/** The requests that contradict each other, the first one, and the last ones before the symptom. */
export function requestListing(system: System, run: FailedRun, symptomUs: number): ReportListing {
  const all = eventsOf(run, 'outcome')
    .filter(({ event }) => event.op !== 'action' && !isOfWatch(event))
    .map(({ place, host, event: { callUs } }) => ({
      host,
      callUs,
      text: run.records[place]!.text.replace(/^.*?: /, ''),
    }))
    .sort((one, other) => one.callUs - other.callUs);
  const contradiction = system.narrator?.contradiction?.(run) ?? [];
  const earlier = all.filter(({ callUs }) => callUs <= symptomUs);
  const contradicting = all.filter(({ host, callUs }) =>
    contradiction.some((each) => each.client === host && each.callUs === callUs),
  );
  const ranked = new Set([...contradicting, ...earlier.slice(0, 1), ...earlier.toReversed()]);
  const chosen = new Set([...ranked].slice(0, Math.max(REQUESTS_MAX, contradicting.length)));
  return {
    kind: 'requests',
    title: `The requests: ${chosen.size} of ${all.length}, by the time at which they were sent`,
    lines: all
      .filter((each) => chosen.has(each))
      .map(({ callUs, host, text }) => `${secondsText(callUs)}  ${run.nameOf(host)}: ${cut(masked(text), LENGTH_MAX)}`),
  };
}

function faultText({ records, nameOf }: FailedRun, { place, hosts, words, endUs, fault }: FaultMoment): string {
  const { atUs } = records[place]!;
  const until =
    endUs === atUs ? '' : `; the fault lasts until ${endUs === Infinity ? 'the failure' : secondsText(endUs)}`;
  const hit = records.find(
    (each, at) =>
      at > place && each.atUs === atUs && hosts.includes(each.host) && each.event?.type === 'killed-in-call',
  );
  const failed = eventsOf({ records }, 'failure').find(
    (each) => each.place > place && hosts.includes(each.host) && DISK_ERRORS.includes(each.event.errno),
  )?.event;
  return [
    `${secondsText(atUs)}  ${hosts.length === 0 ? '' : `${listText(hosts.map(nameOf))}: `}${words}${until}.`,
    ...(hit ? [`${hit.text.replace(/^[^:]*: /, 'The process ')}.`] : []),
    ...(failed && partOf(fault.kind) === 'disk'
      ? [`The next ${failed.errno} is at the ${failed.call} of ${failed.path}.`]
      : []),
  ].join(' ');
}

/** Faults that follow each other and have the same recipe share it. */
function recipeLines(faults: readonly { readonly text: string; readonly recipe: Recipe }[]): string[] {
  return faults.flatMap(({ text, recipe }, at) => {
    if (isDeepStrictEqual(recipe, faults[at + 1]?.recipe)) return wrapped(text);
    const { commands, note } = recipe;
    return [...wrapped(text), ...commands.map((line) => `    $ ${line}`), ...(note ? wrapped(note, '    ') : [])];
  });
}

const ORDINARY: Recipe = { commands: [], note: 'This is ordinary use of the system, so it needs no tool.' };

/** The faults that further runs have shown to be needed, those of the steps, and the last few that may be needed. */
export function faultListing(
  system: System,
  run: FailedRun,
  explanation: Explanation,
  symptomUs: number,
): ReportListing {
  const { tested } = explanation;
  const isNeeded = ({ plannedAs }: FaultMoment): boolean => tested?.needed.includes(plannedAs) ?? false;
  const inSteps = faultsInSteps(explanation);
  const isShown = (each: FaultMoment): boolean => isNeeded(each) || inSteps.includes(each.plannedAs);
  const isPossible = ({ plannedAs, traits }: FaultMoment): boolean =>
    traits.ordinary !== 'load' && (tested?.faults.some(({ label }) => label === plannedAs) ?? true);
  const all = allFaultMoments(run, system.faults).filter(
    (each) =>
      each.fault.kind !== ROUND && run.records[each.place]!.atUs <= symptomUs && (isShown(each) || isPossible(each)),
  );
  const left = all.filter((each) => !isShown(each)).slice(0, -UNTESTED_MAX);
  const standingOf = (each: FaultMoment): string => {
    if (!isNeeded(each)) return 'It may not be needed.';
    return each.plannedAs === each.fault.label ? 'It is needed.' : 'It is part of a needed sequence.';
  };
  const faults = all
    .filter((each) => !left.includes(each))
    .map((each) => ({
      atUs: run.records[each.place]!.atUs,
      text: `${faultText(run, each)} ${standingOf(each)}`,
      recipe: each.traits.ordinary ? ORDINARY : recipeOf(each.fault),
    }));
  const restarts = eventsOf(run, 'last-restart')
    .filter(({ atUs }) => atUs <= symptomUs)
    .map(({ atUs, event: { losesPower } }) => ({
      atUs,
      text: `${secondsText(atUs)}  all nodes ${losesPower ? 'lose power' : 'are killed'} and start again, as at the end of every run.`,
      recipe: recipeOf({ kind: losesPower ? 'host.power-loss' : 'process.crash', params: {} }),
    }));
  const listed = [...faults, ...restarts].sort((one, other) => one.atUs - other.atUs);
  const lines = [
    ...(listed.some(({ recipe }) => recipe.commands.length > 0) ? wrapped(NOT_RUN) : []),
    ...(listed.length === 0 ? ['No fault before the failure is known to be needed.'] : recipeLines(listed)),
    ...(left.length === 0 ? [] : [`Not listed, and not ruled out: ${countText(left.length, 'earlier fault')}.`]),
  ];
  return { kind: 'faults', title: 'The faults, with standard tools', lines };
}
