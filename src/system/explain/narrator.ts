import type { FailedRun, Moment, Narrator } from '../../engine/narrator.ts';
import { type Finding, shownArgs } from '../../plan/result.ts';
import { addressOf } from '../../programs/kernel/packet.ts';
import type { TraceEvent } from '../../sim/events.ts';
import { RECORD } from '../../sim/trace.ts';
import { POD_ADDRESSES } from '../planner/pod-plans.ts';
import { withCode } from './code-moments.ts';
import { isOfScrape, lineWeight } from './line-weights.ts';
import { earlyAnswers, isRoutine } from './linux-moments.ts';
import { type Loss, lastRestartCause, lossesOf, lossMoments, soughtIn, suspectLosses } from './losses.ts';
import { contradictionOf, notedMoments } from './notes.ts';
import { hostsOf, type ProgramLine, programLines } from './story.ts';
import { discardedFiles, discardingCalls, shortWrites, undoneCalls } from './suspect-calls.ts';
import { suspectStatements } from './suspect-statements.ts';
import { isAboutWaiting, waitMoments } from './waits.ts';

/** By the number of a host. */
type Addresses = readonly (string | undefined)[];

/** What a replicated log adds to the explanation. src/replicated/explain implements it. */
export interface ClusterNarrator extends Pick<Narrator, 'chain' | 'nextProbeUs' | 'violations' | 'traitsOf'> {
  /** Whether a check of firedrill's own has found the nodes at fault. */
  isOfNodes(run: FailedRun): boolean;
}

/** The words for a user's system. Its programs speak for themselves, so this only weighs what they did. */
export function narratorWith(
  cluster?: ClusterNarrator,
  source?: Narrator['source'],
  addresses: Addresses = [],
): Narrator {
  return {
    ...cluster,
    moments: (run) => withCode(run, moments(run, cluster?.isOfNodes(run) === true, addresses)),
    violations: { ...VIOLATIONS, ...cluster?.violations },
    contradiction: contradictionOf,
    ...(source && { source }),
  };
}

const VIOLATIONS: Readonly<Record<string, string>> = {
  'INV-AT-END': 'the check at the end failed with "{site}"',
  'INV-CHECK': 'a built-in check failed with "{site}"',
  'INV-RECOVERS endless-loop': '{on} does not return to its event loop, and was stopped at {at}',
  'INV-WORKLOAD': '{problem}',
  'INV-WORKLOAD unexplained error': '{problem}: {adapterError}',
  'INV-WORKLOAD unexplained refusal': '{problem}: {adapterError}',
  'INV-WRITE-NEEDS-QUORUM': '{on} acknowledged {write}, although there was no quorum from its call to its answer',
  'INV-QUORUM-SERVES': 'no write was acknowledged for {waitedUs}, although a quorum was healthy',
  'INV-RECOVERS not-ready': 'the system did not come up, although no fault had come yet: {pending}',
  'INV-RECOVERS not-ready-from-saved-disks':
    'the system did not come up from the disks that were saved after its setup (`saveDisks`): {pending}',
  'INV-ALWAYS a restart keeps the term':
    '{on} sent a message in term {was} at {sentUs}, and was in term {is} after a restart',
  'INV-ALWAYS a restart keeps the vote':
    '{on} had voted for {was} in term {term} when it sent a message at {sentUs}, and its vote was {is} after a restart',
  'INV-ALWAYS equal commits have equal digests':
    '{on} reported the digest {is} for the entries up to {position}, and {other} had reported {was}',
  'INV-ALWAYS': 'the assertion "{site}" failed',
  'INV-NO-EXCEPTION fatal-line': '{on} printed a line that logLines calls fatal: {line}',
  'INV-NO-EXCEPTION fatal-exit': '{on} exited with {code} at {exitedUs}, which no fault excuses',
  'INV-NO-EXCEPTION': '{on} crashed with {error}',
};

/** A word of the finding that more lines than this contain leads nowhere. */
const CLUE_LINES_MAX = 40;
/** These arguments of a finding are firedrill's own words. */
const NO_CLUES = ['on', 'at', 'pending', 'assumes', 'hint', 'waitedUs'];

/** Nodes talk all the time, so a failure that is `ofNodes` gets only the moments on which its chain may build. */
function moments(run: FailedRun, ofNodes: boolean, fixed: Addresses): Moment[] {
  const addresses = hostsOf(run.plan).map(addressOf);
  const nameOf = (address: string): string => {
    const host = (fixed.includes(address) ? fixed : addresses).indexOf(address);
    return host < 0 ? address : run.nameOf(host);
  };
  // An address that pods give up and take over does not stand for one host.
  const areFixed = (run.plan.settings?.[POD_ADDRESSES] ?? 'kept') === 'kept';
  const named = (text: string): string => (!areFixed ? text : withHostNames(text, nameOf));
  const all = programLines(run.records).map((line) => ({
    ...line,
    text: line.event && 'path' in line.event ? line.text : named(line.text),
    event: line.event && withNames(line.event, named),
  }));
  const lines = all.filter((line) => !isAboutWaiting(line) && !(run.plan.cluster.operated && isOfScrape(run, line)));
  const losses = lossesOf(run, lines);
  const suspects = ofNodes ? suspectLosses(run, lines, losses) : losses;
  const early = earlyAnswers(run, lines);
  return [
    ...phaseMoments(run, losses),
    ...lossMoments(run, suspects),
    ...discardedFiles(run, lines),
    ...shortWrites(lines),
    ...(ofNodes ? [] : serviceMoments(run, all, lines, early)),
    ...early,
    // An answer before a sync is the whole story of the files.
    ...(ofNodes && early.length === 0 ? [...undoneCalls(run, lines, suspects), ...discardingCalls(run, lines)] : []),
    ...(ofNodes ? [] : undoneCalls(run, lines, soughtIn(run, suspects))),
    ...notedMoments(run),
  ];
}

/** Steps quote these parts of an event, so they get the names of hosts too. */
function withNames(event: TraceEvent, named: (text: string) => string): TraceEvent {
  if (event.type === 'print') return { ...event, line: named(event.line) };
  if (event.type === 'open-handles') return { ...event, what: named(event.what) };
  return event.type === 'pending-answer' ? { ...event, quoted: named(event.quoted ?? '') } : event;
}

/** `all` has the lines about waiting, too. */
function serviceMoments(
  run: FailedRun,
  all: readonly ProgramLine[],
  lines: readonly ProgramLine[],
  early: readonly Moment[],
): Moment[] {
  const numbers = numberClues(run.finding).filter((pattern) => lines.some(({ text }) => pattern.test(text)));
  const clues = cluesOf(run.finding, lines, numbers.length > 0);
  const isClue = (text: string): boolean =>
    wordsOf(text).some((word) => clues.has(word)) || numbers.some((pattern) => pattern.test(text));
  // A scenario ends under load, so what a program waits for at that moment says nothing about the failure.
  const waits = run.plan.cluster.operated ? [] : waitMoments(run, all);
  const suspects = waits.length > 0 ? new Set() : suspectStatements(run.records, isClue);
  const stuck = waits.filter(({ kind }) => kind === 'wait');
  // What a client does while it polls for a stuck service only repeats itself.
  const poller = stuck.length > 0 ? waits.find(({ kind }) => kind === 'event')?.host : undefined;
  const isPoll = (place: number, host: number): boolean =>
    poller !== undefined && place > stuck[0]!.place && poller === (run.records[place]?.data?.client ?? host);
  const seen = new Map<string, number>();
  const said = lines.flatMap(({ place, host, site, text, event }): Moment[] => {
    const weight = lineWeight(text, run.records[place]!);
    if (isRoutine(event) || early.some((each) => each.place === place)) return [];
    if (weight === 0 || (weight < 5 && isPoll(place, host))) return [];
    if (event?.type === 'clean-exit' && stuck.some((wait) => wait.place === place)) return [];
    const moment = { place, host, kind: 'event', text, source: site.includes(':') ? site : '' } as const;
    const topic = `${host} ${site} ${text.replace(/\d+/g, '#').slice(0, 32)}`;
    if (suspects.has(place)) return [{ ...moment, weight: 9.5, topic: `${place}` }];
    if (!isClue(text) || event?.type === 'slow-call') return [{ ...moment, weight, topic }];
    // What concerns the very thing that the finding names is shown twice: that it repeats may be the bug.
    const count = (seen.get(topic) ?? 0) + 1;
    seen.set(topic, count);
    return [
      count <= 2 ? { ...moment, weight: weight + 5, topic: `${place}` } : { ...moment, weight: weight + 1, topic },
    ];
  });
  return [...said, ...waits];
}

function phaseMoments(run: FailedRun, losses: readonly Loss[]): Moment[] {
  return run.records.flatMap(({ kind, text }, place): Moment[] => {
    if (kind !== RECORD.operator) return [];
    const cause = lastRestartCause(run, place, losses);
    return [{ place, host: -1, kind: 'check', text, weight: 5, ...(cause && { cause, weight: 10 }) }];
  });
}

/** An address in the path of a file is a part of its name, and stays. */
export function withHostNames(text: string, nameOf: (address: string) => string): string {
  return text.replace(/[^\s"'=,]+/g, (word) => {
    // Java prints an address as `name/10.0.0.1:80`.
    const isPath = word.includes('/') && !word.includes('://') && !/^[\w.-]*\/[\d.]+:\d+\W*$/.test(word);
    return isPath ? word : word.replace(/\b\d+\.\d+\.\d+\.\d+\b/g, nameOf);
  });
}

function wordsOf(text: string): string[] {
  return text.replace(/\\[nrt]/g, ' ').match(/[\w-]{3,}/g) ?? [];
}

/** A small number is a clue only beside its name: `seat: 2` leads to `/seats/2` and to `seat_id = 2`. */
function numberClues({ args }: Finding): RegExp[] {
  return Object.entries(args)
    .filter(([name, value]) => /^[a-z]{3,}$/i.test(name) && /^\d{1,2}$/.test(`${value}`))
    .map(([name, value]) => new RegExp(`${name}(s|_?id)?\\W{1,4}${value}\\b`, 'i'));
}

/** Words of the finding that few lines have, such as the id of an order. */
function cluesOf({ site, args }: Finding, lines: readonly ProgramLine[], hasNumber: boolean): Set<string> {
  const values = shownArgs(args)
    .flatMap(([name, value]) => (NO_CLUES.includes(name) ? [] : value))
    .join(' ')
    .replace(/"\w+":/g, ' ');
  const all = [...wordsOf(site).filter((word) => /\d/.test(word)), ...wordsOf(values)];
  // An id has a digit in it. Where there is one, the prose around it would only lead astray.
  const ids = all.filter((word) => /\d/.test(word) && lines.some(({ text }) => text.includes(word)));
  const words = ids.length > 0 || hasNumber ? ids : all;
  const counts = new Map(words.map((word) => [word, 0]));
  for (const { text } of lines) {
    for (const word of new Set(wordsOf(text))) if (counts.has(word)) counts.set(word, (counts.get(word) ?? 0) + 1);
  }
  const linesMax = Math.min(CLUE_LINES_MAX, Math.max(8, lines.length / 2));
  return new Set(words.filter((word) => (counts.get(word) ?? 0) <= linesMax));
}
