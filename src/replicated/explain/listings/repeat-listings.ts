/** For a bug report: the requests and the faults with which a person can try to repeat a failure by hand. */

import { isDeepStrictEqual } from 'node:util';
import { isOfWatch } from '../../../engine/histories/workloads/attempt.ts';
import type { FailedRun } from '../../../engine/narrator.ts';
import type { EventOf, Placed } from '../../../engine/recorded-events.ts';
import type { System } from '../../../engine/system.ts';
import { partOf } from '../../../faults/kind.ts';
import { countText } from '../../../plan/count-text.ts';
import { ROUND } from '../../../plan/rounds.ts';
import { masked } from '../../../plan/secrets/masking.ts';
import { eventsOf } from '../../../report/explain/events-of.ts';
import { allFaultMoments, type FaultMoment } from '../../../report/explain/fault-moments.ts';
import { cut, listText } from '../../../report/explain/words.ts';
import { type Explanation, secondsText } from '../../../report/explanation.ts';
import { wrappedCell } from '../../../report/fitted-table.ts';
import type { ReportListing } from '../../../report/model.ts';
import { firstItem, itemAt, lastItem } from '../../../sim/invariant.ts';
import { contradictionOf } from '../../../system/explain/notes.ts';
import { Scene } from '../scene.ts';
import { type Recipe, recipeOf } from './standard-tools.ts';

const [REQUESTS_MAX, UNTESTED_MAX, LENGTH_MAX, COLUMNS] = [6, 4, 240, 92];
const DISK_ERRORS = ['EIO', 'ENOSPC'];
const NOT_RUN =
  'This recipe was not run. The timing of real processes differs, so it may take many tries. PID is the process of the node, and FILE is the file of the call.';

const wrapped = (text: string, indent = ''): string[] =>
  wrappedCell(masked(text), COLUMNS)
    .split('\n')
    .map((line, at) => (at === 0 ? indent : indent || '  ') + line);

/** The requests that contradict each other, and the last ones before the symptom. Each kind has one with its message. */
export function requestListing(run: FailedRun, symptomUs: number): ReportListing {
  const textOf = ({ place }: Placed<unknown>): string =>
    cut(masked(itemAt(run.records, place).text.replace(/^.*?: /, '')), LENGTH_MAX);
  const all = eventsOf(run, 'outcome')
    .filter(({ event }) => event.op !== 'action' && !isOfWatch(event))
    .sort((one, other) => one.event.callUs - other.event.callUs);
  const contradiction = contradictionOf(run);
  const contradicting = all.filter(({ host, event }) =>
    contradiction.some(({ client, callUs }) => client === host && callUs === event.callUs),
  );
  const earlier = all.filter(({ event }) => event.callUs <= symptomUs);
  const examples = [...Map.groupBy(earlier, ({ event }) => event.op).values()].map(
    (same) => same.findLast(({ event }) => event.isOk) ?? firstItem(same),
  );
  const ranked = [...new Set([...contradicting, ...examples, ...earlier.toReversed()])];
  const chosen = new Set(ranked.slice(0, Math.max(REQUESTS_MAX, contradicting.length)));
  const sends = eventsOf(run, 'send', 'message');
  const lines = all
    .filter((each) => chosen.has(each))
    .flatMap((each) => {
      const { host, place, event } = each;
      const sent = examples.includes(each)
        ? sends.filter((send) => send.host === host && send.atUs >= event.callUs && send.place < place)
        : [];
      return [
        `${secondsText(event.callUs)}  ${run.nameOf(host)}: ${textOf(each)}`,
        ...sent.slice(0, 1).map((send) => `    ${textOf(send)}`),
      ];
    });
  const clients = countText(new Set(all.map(({ host }) => host)).size, 'client');
  return {
    kind: 'requests',
    title: `The requests: ${chosen.size} of ${all.length} from ${clients}, by the time at which they were sent`,
    lines,
  };
}

/** Whether a node led, or was behind its leader, decides which code a fault meets. */
function standingText(scene: Scene, host: number, atUs: number): string {
  const leader = scene.leaderAt(atUs) ?? host;
  const [own, led] = [host, leader].map((each) => scene.stateOf(each, atUs - 1));
  const lag = (led?.commit ?? 0) - (own?.commit ?? Infinity);
  const behind = lag > 0 ? `, last seen ${countText(lag, 'commit')} behind ${scene.names(leader)}` : '';
  return scene.names(host) + (own?.role ? ` (${own.role}${behind})` : '');
}

/** The first call that a disk fault has made fail. */
function failedCall(scene: Scene, { place, hosts, fault }: FaultMoment): Placed<EventOf<'failure'>> | undefined {
  const calls = partOf(fault.kind) === 'disk' ? scene.all('failure') : [];
  return calls.find(
    (each) => each.place > place && hosts.includes(each.host) && DISK_ERRORS.includes(each.event.errno),
  );
}

function faultText(scene: Scene, moment: FaultMoment): string {
  const { place, hosts, words, endUs } = moment;
  const { records } = scene.run;
  const { atUs } = itemAt(records, place);
  const until =
    endUs === atUs ? '' : `; the fault lasts until ${endUs === Infinity ? 'the failure' : secondsText(endUs)}`;
  const [hit] = hosts.flatMap((host) => scene.on(host, atUs, atUs, 'killed-in-call'));
  const failed = failedCall(scene, moment)?.event;
  return [
    `${secondsText(atUs)}  ${hosts.length === 0 ? '' : `${listText(hosts.map((host) => standingText(scene, host, atUs)))}: `}${words}${until}.`,
    ...(hit ? [`${itemAt(records, hit.place).text.replace(/^[^:]*: /, 'The process ')}.`] : []),
    ...(failed ? [`The next ${failed.errno} is at the ${failed.call} of ${failed.path}.`] : []),
  ].join(' ');
}

/** Faults that follow each other and have the same recipe share it. */
function recipeLines(faults: readonly { readonly text: string; readonly recipe: Recipe | undefined }[]): string[] {
  return faults.flatMap(({ text, recipe }, at) => {
    if (recipe === undefined || isDeepStrictEqual(recipe, faults[at + 1]?.recipe)) return wrapped(text);
    const { commands, note } = recipe;
    return [...wrapped(text), ...commands.map((line) => `    $ ${line}`), ...(note ? wrapped(note, '    ') : [])];
  });
}

/** The faults of the steps, the needed ones and the last one have recipes. A few others that may be needed are only named. */
export function faultListing(system: System, run: FailedRun, explanation: Explanation): ReportListing {
  const { tested, steps } = explanation;
  const scene = new Scene(run, []);
  const symptomUs = lastItem(steps).atUs;
  const timeOf = ({ place }: FaultMoment): number => itemAt(run.records, place).atUs;
  const isNeeded = ({ plannedAs }: FaultMoment): boolean => tested?.needed.includes(plannedAs) ?? false;
  const isPossible = ({ plannedAs, traits }: FaultMoment): boolean =>
    traits.ordinary !== 'load' && (tested?.faults.some(({ label }) => label === plannedAs) ?? true);
  const all = allFaultMoments(run, system.faults).filter(
    (each) => each.fault.kind !== ROUND && timeOf(each) <= symptomUs && (isNeeded(each) || isPossible(each)),
  );
  // A disk error is in the steps as the call that it has hit.
  const hasRecipe = (each: FaultMoment): boolean =>
    each === all.at(-1) ||
    steps.some(({ atUs }) => atUs === timeOf(each) || atUs === failedCall(scene, each)?.atUs) ||
    (isNeeded(each) && each.plannedAs === each.fault.label);
  const left = all.filter((each) => !hasRecipe(each)).slice(0, -UNTESTED_MAX);
  const standingOf = (each: FaultMoment): string => {
    if (!isNeeded(each)) return 'It may not be needed.';
    return each.plannedAs === each.fault.label ? 'It is needed.' : 'It is part of a needed sequence.';
  };
  const faults = all
    .filter((each) => !left.includes(each))
    .map((each) => ({
      atUs: timeOf(each),
      text: `${faultText(scene, each)} ${standingOf(each)}`,
      recipe: hasRecipe(each) && !each.traits.ordinary ? recipeOf(each.fault) : undefined,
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
    ...(listed.some(({ recipe }) => recipe?.commands.length) ? wrapped(NOT_RUN) : []),
    ...(listed.length === 0 ? ['No fault before the failure is known to be needed.'] : recipeLines(listed)),
    ...(left.length === 0 ? [] : [`Not listed, and not ruled out: ${countText(left.length, 'earlier fault')}.`]),
  ];
  return { kind: 'faults', title: 'The faults, with standard tools', lines };
}
