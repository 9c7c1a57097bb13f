/** Makes the steps that all views show, from the chain of a failure and its faults. */

import { type Chain, type Link, linkTo, RANK } from '../../engine/chain.ts';
import type { FailedRun, Moment } from '../../engine/narrator.ts';
import { plantedIn, plantedText } from '../../plan/planted.ts';
import { ROUND } from '../../plan/rounds.ts';
import { inFunction } from '../../plan/site-words.ts';
import { type Brief, type BriefStep, STEPS_MAX, type Step, secondsText } from '../explanation.ts';
import { type FaultLink, faultLinks, isHarmful, roundLines, withAllHosts } from './brief-faults.ts';
import { detailsOf } from './details.ts';
import { eventsOf } from './events-of.ts';
import type { FaultMoment } from './fault-moments.ts';
import { standingsOf } from './standings.ts';
import { cut, frameText } from './words.ts';
import { CAUSE_WEIGHT, isFault } from './workload-faults.ts';

/** The columns that the time and the node leave of 100, and those that stand before a source and a mark. */
const [WIDTH, BEFORE_SOURCE, BEFORE_MARK] = [78, 2, 5];
const FACTS_MAX = 3;
const STEPS_BESIDE_LOGS_MIN = 4;
const [ACTOR_MAX, TEXT_MAX] = [8, 280];

type Candidate = Link & Partial<FaultLink> & Partial<Pick<BriefStep, 'actor' | 'kind'>>;

/** What the operator and firedrill did, and what a further run has shown to be needed. */
function outsideLinks(run: FailedRun, moments: readonly Moment[]): Candidate[] {
  const linkOf = ({ place, host, text, kind }: Moment, rank: number): Candidate => ({
    ...linkTo({ atUs: run.records[place]!.atUs, place, host, event: run.records[place]! }, text, rank),
    kind,
  });
  const commands = moments.filter(({ kind, cause }) => kind === 'command' && cause).slice(-2);
  const reads = moments.filter(
    ({ place, weight }) => weight === CAUSE_WEIGHT && run.records[place]?.event?.type === 'split-read',
  );
  const restarts = eventsOf(run, 'last-restart').map((each): Candidate => {
    const text = `${each.event.losesPower ? 'power loss' : 'killed'} and restart, as at the end of every run`;
    return { ...linkTo(each, text, RANK.evidence), actor: 'all', kind: 'fault' };
  });
  return [
    ...restarts,
    ...reads.map((each) => ({ ...linkOf(each, RANK.evidence), mark: 'needed' })),
    ...commands.map((each) => ({ ...linkOf(each, RANK.context), actor: 'operator' })),
  ];
}

/** What changes the meaning of a failure, so that it must not wait for the notes of `--verbose`. */
function caveatsOf(run: FailedRun): string[] {
  const bug = plantedIn(run.plan);
  if (bug !== '') return [`firedrill has planted a bug in this run: ${plantedText(bug)}.`];
  const { fileSystem, metadata } = run.plan.settings ?? {};
  const isWeak = (fileSystem === 'posix' || metadata === 'unordered') && eventsOf(run, 'loss').length > 0;
  const hasShortPage = eventsOf(run, 'outside-request').some(({ event }) => event.isShortPage);
  return [
    ...(isWeak ? ['The power losses of this run followed weaker rules than those of ext4.'] : []),
    ...(hasShortPage
      ? ['Lists of S3 had short or empty pages in this run. A client must go on while `IsTruncated` is true.']
      : []),
  ];
}

function actorOf({ plan, nameOf }: FailedRun, same: readonly Candidate[]): string {
  const { replicaCount } = plan.cluster;
  const hosts = [...new Set(same.flatMap(({ fault, host }) => fault?.hosts ?? host))].sort((one, other) => one - other);
  const nodes = hosts.filter((host) => host >= 0 && host < replicaCount);
  if (nodes.length === 0) return hosts.some((host) => host >= 0) ? 'client' : 'check';
  if (nodes.length === replicaCount && replicaCount > 1) return 'all';
  const names = nodes.map(nameOf).join(' ');
  return nodes.length === 1 || names.length <= ACTOR_MAX ? names : `${nodes.length} nodes`;
}

function briefStepOf(run: FailedRun, same: readonly Candidate[]): BriefStep {
  const {
    atUs,
    text,
    mark,
    frame,
    stack = [],
    fault,
    rank,
    isWhole,
    actor = actorOf(run, same),
    kind = fault ? 'fault' : 'event',
  } = same[0]!;
  const source = frame?.source;
  const room = WIDTH - (source ? source.length + BEFORE_SOURCE : 0) - (mark ? mark.length + BEFORE_MARK : 0);
  const located = frame?.name ? text + inFunction(frame.name) : text;
  // The reader looks for the bug in the function of a marked step, so that name is worth a second line.
  const isLocated = located.length <= room || (Boolean(mark) && text.length <= room);
  const shown = isLocated ? located : isWhole ? text : cut(text, TEXT_MAX);
  return {
    atUs,
    actor,
    kind: rank === RANK.symptom ? 'violation' : kind,
    text: shown,
    ...((isWhole || isLocated) && shown.length > room && { isWhole: true }),
    ...(source && { source }),
    ...(mark && { mark }),
    ...(fault && { plannedAs: fault.plannedAs }),
    ...(stack.length > 0 && { stack: stack.map(frameText) }),
  };
}

function stepOf({ records }: FailedRun, { place, atUs, host }: Link, brief: BriefStep): Omit<Step, 'details'> {
  const { stack: _stack, plannedAs: _plannedAs, ...step } = brief;
  // A step without a record of its own comes before all else of its instant, or after it.
  const own = place < 0 ? records.find((each) => each.atUs === atUs) : records[place];
  const record = own?.atUs === atUs ? own : records.findLast((each) => each.atUs <= atUs);
  return { ...step, host, event: record?.index ?? 0 };
}

/** The links of each step in the order of time, and those for which there is no room. */
function chosenLinks(run: FailedRun, all: readonly Candidate[], end: Link, most: number): [Candidate[][], Candidate[]] {
  const ranked = all.filter(({ atUs }) => atUs <= end.atUs).sort((one, other) => one.rank - other.rank);
  // Several rules may find one call, and several nodes may do the same at once.
  const distinct = ranked.filter(
    (link, at) => !(link.place in run.records) || ranked.findIndex(({ place }) => place === link.place) === at,
  );
  const eligible = distinct.filter(({ rank }) => rank < RANK.aside);
  const shown = [...Map.groupBy(eligible, ({ atUs, text }) => `${secondsText(atUs)} ${text}`).values()]
    .slice(0, most - 1)
    .sort(([one], [other]) => one!.atUs - other!.atUs || one!.place - other!.place);
  return [[...shown, [end]], distinct.filter((link) => !shown.flat().includes(link))];
}

interface Told {
  /** Both have the same steps. */
  readonly steps: readonly Step[];
  readonly brief: Brief;
  readonly otherFaults: readonly FaultMoment[];
}

/** `moments` lack the faults that further runs have ruled out. `sentence` is that of the finding. */
export function toldChain(run: FailedRun, chain: Chain, moments: readonly Moment[], sentence: string): Told {
  const end = { ...chain.end, rank: RANK.symptom };
  const injected = moments.filter(isFault);
  const faults = injected.filter(isHarmful).map((each) => withAllHosts(run, each));
  const links = [...outsideLinks(run, moments), ...chain.links, ...faultLinks(run, chain, faults)];
  // The logs take their lines of the screen from the steps.
  const most = chain.logs ? Math.max(STEPS_BESIDE_LOGS_MIN, STEPS_MAX - 1 - chain.logs.rows.length) : STEPS_MAX;
  const [shown, left] = chosenLinks(run, links, end, most);
  const round = injected.findLast(({ fault }) => fault.kind === ROUND);
  const caveats = caveatsOf(run);
  const hints = chain.hint ? [`Hint: ${chain.hint}.`] : [];
  const proved = moments.flatMap(({ loss, cause }) =>
    loss && cause ? `The failure went away in a run whose power losses spared ${loss.kind}.` : [],
  );
  const otherFaults = faults.filter(
    (fault) => !run.needed?.has(fault.plannedAs) && !shown.flat().some((link) => link.fault === fault),
  );
  const steps = shown.map((same) => briefStepOf(run, same));
  // A round and the suspected loss of a file are told elsewhere.
  const details = detailsOf(
    run,
    shown,
    left,
    moments.filter((each) => each !== round && !each.loss),
  );
  const standingsAt = standingsOf(run);
  const ofRound = roundLines(run, round, faults, end.atUs);
  const facts = [...new Set(proved), ...chain.facts].slice(0, FACTS_MAX - caveats.length);
  return {
    steps: steps.map((step, at) => {
      const link = shown[at]![0]!;
      return { ...stepOf(run, link, step), ...details[at]!, states: standingsAt(link, step.kind === 'fault') };
    }),
    otherFaults,
    brief: {
      ...(ofRound.length > 0 && { faults: ofRound }),
      symptom: (chain.symptom ?? sentence).replace(/(?<![.?!])$/, '.'),
      facts: [...hints, ...facts, ...(chain.reportedIn ? [chain.reportedIn] : []), ...caveats],
      steps,
      ...(chain.logs && { logs: chain.logs }),
      ...(chain.objects && { objects: chain.objects }),
      otherFaults: otherFaults.length,
    },
  };
}
