/** What a campaign prints at its end. */

import { seenText } from '../../campaign/known-failures/triage.ts';
import { type BundleContent, readIntact } from '../../campaign/storage/bundles/bundle.ts';
import { commandOn } from '../../campaign/storage/bundles/short-hash.ts';
import { commandFor } from '../../campaign/target-words.ts';
import { shrinkOptions } from '../../commands/fuzz/failures.ts';
import { type FuzzReport, listedFailures, type ReportedSignature } from '../../commands/fuzz/report.ts';
import type { FurtherWork } from '../../commands/investigate/investigation.ts';
import { knownText } from '../../commands/verdict/known.ts';
import { findSystem, isBuiltIn } from '../../engine/systems/known.ts';
import { attempt } from '../../plan/attempt.ts';
import { EXIT } from '../../plan/exit-codes.ts';
import { isAccount } from '../../report/account.ts';
import { groupedByCause, headedCause } from '../../report/causes.ts';
import { durationText } from '../../report/duration.ts';
import { countText, listText } from '../../report/explain/words.ts';
import { accountJson, type FailureDocument, failureOf, unexplained } from '../../report/failure.ts';
import { painter } from '../../report/paint.ts';
import { withoutClientText } from '../../report/rows.ts';
import { entriesOf, type ShownFailure } from '../../report/screen/block.ts';
import { noticedParts } from '../../report/screen/noticed.ts';
import { type Part, row } from '../../report/screen/parts.ts';
import { LINES_MAX, type ScreenStyle, screenText, type Verdict } from '../../report/screen/screen.ts';
import { noFailureText } from '../../report/screen/tested.ts';
import { reasonParts, rowParts } from '../../report/screen/verdict-rows.ts';
import { detailLines } from './details.ts';

/** `isNewest` says that the database has no later campaign, so that `report` shows this one by default. */
export function fuzzText(
  report: FuzzReport,
  style: ScreenStyle & { readonly columns?: number },
  isNewest = true,
): string {
  const failures = entriesOf(failuresOf(report));
  const { system, db, id } = report.campaign;
  const again = [...report.nondeterministic, ...report.lost][0]?.again;
  const which = isNewest && !style.isVerbose ? '' : ` --campaign ${id}`;
  const page = `${commandFor('report', db)}${which} --open`;
  const screen = {
    subject: isBuiltIn(system) ? `Subject: ${report.subject}` : undefined,
    failures,
    rows: partsOf(report),
    details: detailLines(report, painter(style.colour), style.columns ?? Infinity),
    next: again ?? nextOf(report) ?? page,
    verdict: verdictOf(report, failures),
    linesMax: LINES_MAX.search,
  };
  return screenText(screen, style);
}

const unexpectedOf = ({ signatures }: FuzzReport): ReportedSignature[] =>
  listedFailures(signatures).filter(({ unexpected }) => unexpected);

/** The command for a single failure. `shrink` does all the work that the search has put off. */
function nextOf(report: FuzzReport): string | undefined {
  const [only, another] = unexpectedOf(report);
  if (!only?.bundle || another !== undefined) return undefined;
  const work = only.putOff?.work ?? [];
  const isLarge = work.includes('shrinking') && (only.shrunk?.after.faults ?? Infinity) > 1;
  if (!isLarge && !work.includes('recording')) return commandOn('replay', only.bundle);
  return testOf(only) ?? commandOn('shrink', only.bundle);
}

/** The command that tests the causes which the search has left untested. */
function testOf({ bundle, putOff }: ReportedSignature): string | undefined {
  if (bundle === null || putOff?.minutes === undefined || !putOff.work.includes('checks')) return undefined;
  return commandOn('shrink', bundle) + shrinkOptions(putOff.minutes);
}

function offerRemarks(failure: ReportedSignature, left: readonly FurtherWork[]): string[] {
  const words = { shrinking: 'try smaller plans', recording: 'explain it', checks: 'test its causes' };
  const cost = testOf(failure) === undefined ? '' : `, in at most ${failure.putOff!.minutes} min`;
  return [`\`shrink\` can ${listText(left.map((work) => words[work]))}${cost}`];
}

function shrinkingRemarks(failure: ReportedSignature): string[] {
  const { shrunk, putOff } = failure;
  const measure = shrunk?.before.faults === shrunk?.after.faults ? 'event' : 'fault';
  return [
    ...(shrunk
      ? [`shrunk from ${countText(shrunk.before[`${measure}s`], measure)} to ${shrunk.after[`${measure}s`]}`]
      : []),
    ...(putOff ? offerRemarks(failure, putOff.work) : []),
  ];
}

function plainShrinkingRemarks(failure: ReportedSignature): string[] {
  const { shrunk, putOff } = failure;
  const [before = 0, after] = [shrunk?.before.faults, shrunk?.after.faults];
  const left = (putOff?.work ?? []).filter((work) => work !== 'shrinking' || after !== 0);
  const smaller =
    before === after
      ? 'shrunk, with as many faults'
      : `shrunk from ${countText(before, 'planned fault')} to ${after}, and it still fails`;
  return [...(shrunk ? [smaller] : []), ...(left.length > 0 ? offerRemarks(failure, left) : [])];
}

function documentOf({ bundle, headline, signature }: ReportedSignature): FailureDocument {
  const saved = bundle && attempt(() => readIntact(bundle).content as unknown as BundleContent, undefined);
  if (!saved) return unexplained(headline ?? signature);
  const { plan, expected, account } = saved;
  return failureOf(
    { ...plan, traceHash: expected.hash },
    isAccount(account) ? account.explanation : (headline ?? signature),
  );
}

/** A failure that looks like a fixed one is new. */
const isNew = ({ triage }: ReportedSignature): boolean => triage.seen === 'new' || triage.seen === 'corpus';

const newFirst = (failures: readonly ReportedSignature[]): ReportedSignature[] =>
  failures.toSorted((one, other) => Number(isNew(other)) - Number(isNew(one)));

/** Gives each unexpected failure its account, and the number of its entry in the list that the terminal shows. */
export function withEntries({ signatures }: FuzzReport): ReportedSignature[] {
  const all = signatures.flatMap((first) => [first, ...(first.otherSymptoms ?? [])]);
  const unexpected = newFirst(all.filter((each) => each.unexpected));
  const documents = new Map(unexpected.map((each) => [each, documentOf(each)]));
  const entries = groupedByCause(unexpected, (each) => headedCause(documents.get(each)!.explanation));
  const numbered = (failure: ReportedSignature): ReportedSignature => ({
    ...failure,
    ...(failure.unexpected && {
      entry: entries.findIndex((entry) => entry.includes(failure)) + 1,
      account: accountJson(documents.get(failure)!, [failure.replay, failure.shrink]),
    }),
    ...(failure.otherSymptoms && { otherSymptoms: failure.otherSymptoms.map(numbered) }),
  });
  return signatures.map(numbered);
}

function failuresOf(report: FuzzReport): ShownFailure[] {
  const shown = (each: ReportedSignature): ShownFailure => {
    const { triage, count, bundle } = each;
    const share = `seen in ${count} of ${countText(report.summary.runs, 'run')}`;
    const history = triage.seen === 'new' ? 'not in the stored results of earlier fuzz commands' : seenText(triage);
    return {
      label: isNew(each) ? 'NEW' : 'KNOWN',
      document: documentOf(each),
      remarks: [share, ...(triage.seen === 'new' ? [] : [history]), ...shrinkingRemarks(each)],
      plainRemarks: [share, history, ...plainShrinkingRemarks(each)],
      replay: bundle === null ? undefined : commandOn('replay', bundle),
      test: testOf(each),
    };
  };
  return newFirst(unexpectedOf(report)).map(shown);
}

function timeText({ wallMs, commandMs }: FuzzReport['session']): string {
  const search = durationText(wallMs * 1_000);
  return commandMs === undefined
    ? `the search took ${search}`
    : `took ${durationText(commandMs * 1_000)}, of which ${search} for the search`;
}

/** Only a terminal adds the real time, and has room for the bundles of what was noticed. */
function partsOf({ rows, reasons, problems, session, summary, exercised }: FuzzReport): Part[] {
  const time = session.runs === summary.runs ? [timeText(session)] : [];
  const { noticed, others = [] } = Object.groupBy(rows, ({ label }) => (label === 'Noticed' ? 'noticed' : 'others'));
  return [
    ...rowParts(others.map((each) => (each.label === 'Tested' ? { ...each, items: [...each.items, ...time] } : each))),
    ...(noticed ? noticedParts(exercised?.loggedErrors) : []),
    ...reasonParts(
      reasons.filter(({ rule }) => rule !== 'unexpected-failure'),
      undefined,
    ),
    ...row('Problem', problems, { rank: 'limit' }),
  ];
}

function verdictOf(report: FuzzReport, failures: readonly ShownFailure[]): Verdict {
  const { exitCode, campaign, lost, summary, failedFast } = report;
  const early = failedFast ? ' before --fail-fast ended it' : ' before it was interrupted';
  const where = campaign.shard === undefined ? '' : ` in shard ${campaign.shard}`;
  const when = where + (campaign.state === 'interrupted' ? early : '');
  const counts = [...Map.groupBy(failures, ({ label }) => label)].map(([label, { length }]) =>
    countText(length, `${label.toLowerCase()} failure`),
  );
  const bad = (text: string): Verdict => ({ tone: 'bad', text });
  if (exitCode === EXIT.nondeterminism) return bad('fuzz FAILED: a run ended differently when it ran again');
  const crash = lost.length > 0 ? ', and a run crashed or hung its process' : '';
  if (counts.length > 0) return bad(`fuzz FAILED: ${listText(counts)}${when}${crash}`);
  if (report.reasons.some(({ rule }) => rule === 'known-too-frequent'))
    return bad('fuzz FAILED: a known failure has become far more frequent');
  if (report.reasons.some(({ rule }) => rule === 'waiver-expired'))
    return bad('fuzz FAILED: the entry of a known failure has expired');
  if (exitCode === EXIT.unexpected) return bad('fuzz FAILED: not all runs ended as expected');
  if (lost.length > 0) return bad('fuzz INCONCLUSIVE: a run crashed or hung its process');
  if (exitCode !== EXIT.expected)
    return {
      tone: 'doubtful',
      text: 'fuzz INCONCLUSIVE: no unexpected failure, but too little was tested for a pass',
      plain: `fuzz INCONCLUSIVE: ${noFailureText(summary)}, but too little was tested for a pass`,
    };
  const caveat =
    summary.passed === 0 && summary.accepted
      ? ', but no run passed, so an accepted failure may hide others'
      : withoutClientText([findSystem(campaign.system)]);
  const known = knownText(report.accepted.counts.filter(({ witness }) => witness !== undefined));
  return {
    tone: caveat === '' ? 'good' : 'doubtful',
    text: `fuzz PASSED: no unexpected failure${when}${caveat}${known}`,
    plain: `fuzz PASSED: ${noFailureText(summary)}${when}${caveat}${known}`,
  };
}
