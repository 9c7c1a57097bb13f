import type { Chain } from '../../engine/chain.ts';
import type { FailedRun, LostFile, Moment } from '../../engine/narrator.ts';
import type { RunOutcome } from '../../engine/run.ts';
import type { System } from '../../engine/system.ts';
import { isExpected } from '../../plan/expected.ts';
import { readFacts, writeFacts } from '../../plan/finding-facts.ts';
import { pendingWords } from '../../plan/named-hosts.ts';
import { plantedIn, plantedText } from '../../plan/planted.ts';
import type { Finding, RunResult } from '../../plan/result.ts';
import { mainFinding } from '../../plan/same-failure.ts';
import type { TraceRecord } from '../../sim/trace.ts';
import {
  type Explanation,
  type Odds,
  type OddsJump,
  oddsText,
  type Step,
  secondsText,
  type Tested,
} from '../explanation.ts';
import { toldChain } from './brief.ts';
import { withSymptom } from './cause-symptom.ts';
import { type Chosen, choose } from './choose.ts';
import { commandMoments, isFailedStep } from './commands.ts';
import { allFaultMoments, type FaultMoment, faultList } from './fault-moments.ts';
import { withFewHits } from './focus.ts';
import { givenExplanation } from './given.ts';
import { withNoReturn } from './no-return.ts';
import { ruleLines, violationOf, withoutOldError } from './violation.ts';
import { countText, cut, listText } from './words.ts';
import { CAUSE_WEIGHT, isFault, neededPhrases, settingNotes, withKeyFaults } from './workload-faults.ts';
import { decisionMoments, mutantMoments, worldMoments } from './world-moments.ts';

/** A run that was made with `recording`. */
export type Recorded = Pick<RunOutcome, 'result' | 'records' | 'decisions'>;

/** Explains a failed run as it is, without running anything. Null for a run that did not fail. */
export function explainRun(system: System, recorded: Recorded, odds?: Odds): Explanation | null {
  const finding = mainFinding(system, recorded.result);
  return finding === undefined || recorded.result.verdict !== 'failed'
    ? null
    : explain(system, recorded, finding, odds);
}

/** What further runs have shown about the faults of a run. */
export interface FaultCheck {
  /** The labels of faults without which it fails in the same way. */
  readonly needless: ReadonlySet<string>;
  /** Whether the runs ended before the faults of the headline were checked. */
  readonly isUnsure: boolean;
  /** For a workload: the labels of faults without which it did not fail so. Its headline names no others. */
  readonly needed?: ReadonlySet<string>;
  /** The fewest faults with which it has failed. */
  readonly faults?: Tested['faults'];
  readonly harmless?: FailedRun['harmless'];
  readonly loss?: LostFile | undefined;
  /** The place of a split read that it needs. */
  readonly split?: number | undefined;
  readonly notes?: readonly string[];
  readonly passing?: FailedRun['passing'];
  readonly probes?: FailedRun['probes'];
  /** The run without the needless faults, whose effects would mislead a reader. */
  readonly smaller?: { readonly recorded: Recorded; readonly finding: Finding } | undefined;
}

const NEEDED_NOTE =
  'The failure vanished when any fault in the headline was left out. One may matter only by its effect on timing.';

/** A loss or a split read is a cause only if a changed run has shown that. */
function withProof(
  { records, nameOf }: FailedRun,
  moments: readonly Moment[],
  { loss, split }: Partial<FaultCheck>,
): Moment[] {
  const proved = moments.map((moment): Moment => {
    const { cause: _suspected, ...plain } = moment;
    const isNeeded = moment.loss?.kind === loss?.kind && moment.loss?.fromUs === loss?.fromUs;
    return moment.loss === undefined ? moment : isNeeded ? { ...moment, weight: CAUSE_WEIGHT } : plain;
  });
  if (split === undefined) return proved;
  const { host, text } = records[split]!;
  const details = ['TCP keeps no boundaries, so a reader must collect bytes until its message is complete'];
  const cause = `a split read on ${nameOf(host)}`;
  return [...proved, { place: split, host, kind: 'check', text, details, weight: CAUSE_WEIGHT, cause }];
}

/** Any run has writes that were not synced. A failed step of a runbook is shown with those only if a changed run blames them. */
const mayBear = ({ blame, loss, cause }: Moment, { property }: Finding): boolean =>
  property !== 'INV-STEP-AS-EXPECTED' || cause !== undefined || (blame === undefined && loss === undefined);

function chosenOf(system: System, recorded: Recorded, finding: Finding, check: Partial<FaultCheck>, odds?: Odds) {
  const { passing, harmless, needed, needless, probes } = check;
  const run = { ...failedRun(system, recorded, finding), passing, harmless, needed, probes };
  const all = withProof(run, momentsOf(system, recorded, run), check);
  const dropped = all.filter(isFault).filter(({ plannedAs }) => needless?.has(plannedAs));
  const possible = all.filter((moment) => !dropped.includes(moment as FaultMoment));
  const chain = withNoReturn(system.narrator?.chain?.(run, possible), odds);
  // What an operator does after the symptom is the subject of a scenario.
  const early = possible.filter(
    ({ place, kind }) => kind === 'command' || run.records[place]!.atUs <= (chain?.end.atUs ?? Infinity),
  );
  const weighed = system.hasWorkload ? withKeyFaults(early, needed) : early;
  const moments = chain ? weighed : withFewHits(run, weighed);
  // A chain has its own steps, so only what its headline may name is chosen.
  const candidates = moments.filter((each) => (chain ? each.cause !== undefined : mayBear(each, finding)));
  return {
    run,
    moments,
    dropped,
    chain,
    hasFaults: all.some(isFault),
    chosen: choose(
      run,
      candidates,
      odds?.jumps.map(({ to }) => to.atUs),
    ),
  };
}

/** Another run may fail alike without a power loss. The steps still need it if they show what it has taken in this run. */
function withLosingFaults(
  { records }: FailedRun,
  { links }: Chain,
  moments: readonly Moment[],
  dropped: readonly FaultMoment[],
): readonly Moment[] {
  const losses = links.filter(({ place }) => records[place]?.event?.type === 'loss');
  const losing = dropped.filter(({ place, hosts }) =>
    losses.some(({ host, atUs }) => hosts.includes(host) && atUs === records[place]!.atUs),
  );
  return losing.length === 0 ? moments : [...moments, ...losing].sort((one, other) => one.place - other.place);
}

/** The labels of the faults that the headline would name. */
export function namedFaults(
  system: System,
  recorded: Recorded,
  finding: Finding,
  needless: ReadonlySet<string>,
  odds?: Odds,
): string[] {
  const { moments, chosen } = chosenOf(system, recorded, finding, { needless }, odds);
  return leadingFaults(chosen, moments).map(({ fault }) => fault.label);
}

export function explain(
  system: System,
  recorded: Recorded,
  finding: Finding,
  odds?: Odds,
  check?: Partial<FaultCheck>,
): Explanation {
  const given = givenExplanation(recorded.records);
  if (given !== undefined) return given;
  const { run, moments, dropped, chain, chosen, hasFaults } = chosenOf(system, recorded, finding, check ?? {}, odds);
  const leading = check?.isUnsure ? ['several faults'] : faultPhrases(leadingFaults(chosen, moments));
  const needsProof = system.hasWorkload || check?.needed !== undefined;
  const faults = needsProof ? neededPhrases(run, moments, check?.needed) : leading;
  const hasCause = faults.length > 0 || chosen.some(({ moment }) => moment.kind === 'check' && moment.cause);
  const current = withoutOldError(run, chain?.sinceUs);
  const unhinted = writeFacts({ hint: undefined }, current.args);
  const [sentence, facts] = violationOf(
    system,
    chain?.hint === '' ? { ...current, args: unhinted } : current,
    run.nameOf,
  );
  const violation = violationStep(system, run, sentence, facts);
  const told = chain && toldChain(run, chain, withLosingFaults(run, chain, moments, dropped), sentence);
  const steps = told
    ? withViolation(told.steps, violation)
    : [...inOrder(chosen).map((each) => stepOf(each, run)), violation];
  const hidden =
    told?.otherFaults ?? moments.filter(isFault).filter((fault) => !chosen.some(({ moment }) => moment === fault));
  const lead = hasFaults ? (chain?.opening ? 'In the end' : 'In this run') : 'Without any injected fault';
  const others = moments.filter((moment) => !isFailedStep(moment, finding));
  const headline = headlineOf(withoutClientError(system, run, sentence, chain), others, chosen, faults, lead);
  return {
    headline: [chain?.opening ?? [], headline, hasCause ? [] : (told?.brief.facts ?? [])].flat().join(' '),
    ...(told && { brief: told.brief }),
    ...(chain?.firstWrong && { firstWrong: chain.firstWrong }),
    ...(chain && { cause: withSymptom(chain.cause, run) }),
    ...(check?.faults && {
      tested: { faults: check.faults, needed: [...(check.needed ?? [])], ...(check.loss && { loss: check.loss }) },
    }),
    steps: withJumps(steps, odds?.jumps ?? []),
    ...(odds === undefined ? {} : { odds }),
    notes: [
      ...(odds === undefined ? [] : [odds.summary]),
      ...expectedNotes(recorded.result),
      ...weaknessNotes(system, run),
      ...((check?.needed?.size ?? 0) > 1 ? [NEEDED_NOTE] : []),
      ...settingNotes(run),
      ...faultNotes(hidden, run),
      ...(dropped.length === 0 ? [] : [`The same failure also comes without ${briefList(dropped, run)}.`]),
      ...(check?.notes ?? []),
    ],
  };
}

/** Longer facts get a line each, because a screen cuts the end off. */
const FACTS_LINE_MAX = 140;

function violationStep(system: System, run: FailedRun, sentence: string, facts: readonly string[]): Step {
  const { atUs, property, args } = run.finding;
  const { on, replica, host, at } = readFacts(args);
  return {
    atUs,
    event: run.records.at(-1)?.index ?? 0,
    host: replica ?? host ?? system.hosts(run.plan).findIndex(({ name }) => name === on),
    actor: 'firedrill',
    kind: 'violation',
    text: `${property} fails: ${sentence}`,
    details: [
      ...(facts.join(', ').length > FACTS_LINE_MAX ? facts : [facts.join(', ')]).filter(Boolean),
      ...ruleLines(run),
    ],
    ...(typeof at === 'string' && at !== '' ? { source: at } : {}),
  };
}

/** A chain ends with the symptom, which the check may notice much later. */
function withViolation(steps: readonly Step[], { atUs, text, details }: Step): Step[] {
  const last = steps.at(-1)!;
  return steps.with(-1, { ...last, details: [...last.details, `at ${secondsText(atUs)}, ${text}`, ...details] });
}

/** The last step of an outage has the clients' error, so its headline leaves that out. */
function withoutClientError(system: System, { plan, finding }: FailedRun, sentence: string, chain?: Chain): string {
  const [lack, quoted] = String(readFacts(finding.args).pending).split(': ');
  const isOfNode = system.hosts(plan).some(({ name }) => pendingWords(finding).includes(name));
  if (quoted === undefined || isOfNode || chain?.opening === undefined) return sentence;
  return sentence.split(`: ${lack}`)[0]!;
}

/** A jump stands at the step at which it happens, or else at the step that it follows. */
function withJumps(steps: Step[], jumps: readonly OddsJump[]): Step[] {
  for (const { from, to, what } of jumps) {
    const same = steps.filter(({ atUs }) => atUs === to.atUs);
    const step =
      same.find(({ text }) => what.includes(text.slice(0, 40))) ??
      same[0] ??
      steps.findLast(({ atUs }) => atUs < to.atUs) ??
      (steps[0] as Step);
    const when =
      same.length > 0 && to.atUs - from.atUs <= 1
        ? 'Here'
        : `Between ${secondsText(from.atUs)} and ${secondsText(to.atUs)}`;
    const jump = `${when} the odds of this failure jump from ${oddsText(from)} to ${oddsText(to)}.`;
    steps[steps.indexOf(step)] = { ...step, jump: step.jump === undefined ? jump : `${step.jump} ${jump}` };
  }
  return steps;
}

export function failedRun(system: System, { result: { plan }, records }: Recorded, finding: Finding): FailedRun {
  const hosts = system.hosts(plan);
  const after = records.findIndex(({ atUs }) => atUs > finding.atUs);
  const nameOf = (host: number): string => hosts[host]?.name ?? `host-${host}`;
  const traits = system.narrator?.traitsOf?.(finding);
  return { plan, finding, traits, records: after < 0 ? records : records.slice(0, after), nameOf };
}

/** Everything that could become a step. */
export function momentsOf(system: System, { result, decisions = [] }: Recorded, run: FailedRun): Moment[] {
  const all: Moment[] = [
    ...allFaultMoments(run, system.faults).filter(({ weight }) => weight > 0),
    ...commandMoments(run, result),
    ...worldMoments(run, result.alerts),
    ...mutantMoments(run, system.mutants),
    ...decisionMoments(run, run.plan.decisions === undefined ? [] : decisions),
    ...(system.narrator?.moments(run) ?? []),
  ];
  const end = all.find(({ isDecisive }) => isDecisive)?.place ?? Infinity;
  return all.filter(({ place }) => place <= end);
}

/** Equal repeats are shown where they begin, because that is what later steps react to. Others show their last one. */
function shownOf({ moment, repeats }: Omit<Chosen, 'score'>): Moment {
  return repeats.every(({ text }) => text === moment.text) ? (repeats[0] ?? moment) : moment;
}

function inOrder(chosen: readonly Chosen[]): Chosen[] {
  return chosen.toSorted((one, other) => shownOf(one).place - shownOf(other).place);
}

const ACTORS: Partial<Record<Moment['kind'], string>> = { command: 'operator', alert: 'monitor', check: 'firedrill' };

function stepOf({ moment, repeats }: Omit<Chosen, 'score'>, { records, nameOf }: FailedRun): Step {
  const shown = shownOf({ moment, repeats });
  const { place, host, kind, text, details = [], source } = shown;
  const { atUs: recordUs, index } = records[place] as TraceRecord;
  const atUs = moment.atUs ?? recordUs;
  const alike = [...repeats, moment].filter((each) => each.text === text);
  const hosts = [...new Set('hosts' in moment ? (moment as FaultMoment).hosts : alike.map((each) => each.host))];
  const names = hosts.filter((each) => each >= 0).map(nameOf);
  const actor = names.length > 3 ? `${names.length} hosts` : names.sort().join(', ');
  const otherUs = records[shown === moment ? (repeats[0]?.place ?? place) : moment.place]?.atUs ?? atUs;
  const isOnceEach = alike.length === repeats.length + 1 && alike.length === hosts.length;
  const often = alike.length === repeats.length + 1 ? `${alike.length} times` : `and ${repeats.length} like it`;
  const since =
    secondsText(otherUs) === secondsText(atUs) ? '' : ` ${otherUs < atUs ? 'since' : 'until'} ${secondsText(otherUs)}`;
  return {
    atUs,
    event: index,
    host,
    actor: actor || (shown.actor ?? ACTORS[kind] ?? 'operator'),
    kind,
    text: `${cut(text, 280)}${repeats.length === 0 || isOnceEach ? '' : ` (${often}${since})`}`,
    details,
    ...(shown.operation && { operation: shown.operation }),
    ...(source === undefined || source === '' ? {} : { source }),
  };
}

/** A fault that is shown only because there is room is not named in the headline. */
const NAMED_SCORE_MIN = 3;

/** "After" claims only the order of events, which is all that one run shows. Without any cause it begins with `lead`. */
function headlineOf(
  sentence: string,
  moments: readonly Moment[],
  chosen: readonly Chosen[],
  faults: readonly string[],
  lead: string,
): string {
  const best = (kind: Moment['kind']): Moment[] =>
    chosen
      .filter(({ moment, score }) => moment.kind === kind && moment.cause !== undefined && score >= NAMED_SCORE_MIN)
      .toSorted((one, other) => other.score - one.score)
      .map(({ moment }) => moment);
  const [defect] = best('defect');
  const [wait] = best('wait');
  const repair = repairText(moments);
  const causes = defect === undefined ? faults : [defect.cause ?? ''];
  const phases = best('check').map(({ cause }) => cause ?? '');
  const phrases = [...new Set([...causes, repair, ...phases])].filter((phrase) => phrase !== '');
  const what = `${sentence}${wait === undefined ? '' : `; ${wait.cause}`}`;
  return `${phrases.length > 0 ? `After ${listText(phrases)}` : lead}, ${what.replace(/(?<!\.)\.$/, '')}.`;
}

/** So much more than the next one a fault has to score, to be named alone. */
const LEAD_MIN = 1.15;

/** One run does not show which fault matters, so one is named only where it is clearly the nearest to the failure. */
function leadingFaults(chosen: readonly Chosen[], moments: readonly Moment[]): FaultMoment[] {
  const injected = moments.filter(({ kind }) => kind === 'fault') as FaultMoment[];
  // Actions and bursts score high so that they are always shown, which says nothing about their part in the failure.
  const harmful = injected.filter(({ traits }) => !traits.ordinary);
  const all = harmful.length > 0 ? harmful : injected;
  if (all.length === 1) return all;
  const faults = chosen.filter(({ moment, score }) => all.includes(moment as FaultMoment) && score >= NAMED_SCORE_MIN);
  const top = Math.max(...faults.map(({ score }) => score));
  return faults.filter(({ score }) => score * LEAD_MIN > top).map(({ moment }) => moment as FaultMoment);
}

function faultPhrases(leading: readonly FaultMoment[]): string[] {
  const kinds = new Set(leading.map(({ fault }) => fault.kind));
  if (leading.length > 1 && kinds.size === 1) return [`several ${[...kinds][0]} faults`];
  return leading.length <= 2 ? leading.map(({ cause }) => cause ?? '') : ['several faults'];
}

/** One run does not show which of several steps did the harm, so all are named. */
function repairText(moments: readonly Moment[]): string {
  const steps = moments.flatMap(({ kind, cause }) => (kind === 'command' && cause !== undefined ? [cause] : []));
  if (steps.length <= 1) return steps.length === 0 ? '' : `the operator's step ${steps[0]}`;
  return `the operator's steps ${steps.length <= 3 ? steps.join(', ') : `${steps[0]} to ${steps.at(-1)}`}`;
}

function expectedNotes(result: RunResult): string[] {
  const { expectedFailure, variant, profile } = result.plan;
  const bug = plantedIn(result.plan);
  if (bug !== '') return [`In this run firedrill has planted a bug: ${plantedText(bug)}.`];
  if (expectedFailure === null || !isExpected(result)) return [];
  const what = variant === 'literal' ? 'the runbook as written (variant literal)' : `the profile ${profile}`;
  return [`This failure is expected: the scenario says that ${what} fails by ${result.property}.`];
}

function weaknessNotes(system: System, { plan, finding }: FailedRun): string[] {
  const weaknesses = system.narrator?.weaknesses?.(plan, finding.property) ?? plan.guardsOff;
  return weaknesses.length === 0 ? [] : [`Missing safeguards that may matter here: ${weaknesses.join('; ')}.`];
}

const LISTED_MAX = 4;

function briefList(faults: readonly FaultMoment[], run: FailedRun): string {
  const more = faults.length - LISTED_MAX;
  return faultList(faults.slice(0, LISTED_MAX), run) + (more > 0 ? ` and ${countText(more, 'later fault')}` : '');
}

function faultNotes(hidden: readonly FaultMoment[], run: FailedRun): string[] {
  const last = hidden.slice(-LISTED_MAX);
  const such = hidden.length > last.length ? ', the last being' : ':';
  return hidden.length === 0
    ? []
    : [`Not shown: ${countText(hidden.length, 'other fault')}${such} ${faultList(last, run)}.`];
}
