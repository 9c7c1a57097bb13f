/** What a campaign prints at its end. */

import { todayInUtc } from '../../campaign/known-failures/accepted.ts';
import { seenText } from '../../campaign/known-failures/triage.ts';
import { hasExpired } from '../../campaign/known-failures/waivers.ts';
import { type BundleContent, readIntact } from '../../campaign/storage/bundles/bundle.ts';
import { commandOn } from '../../campaign/storage/bundles/short-hash.ts';
import { commandFor } from '../../campaign/target-words.ts';
import { type FuzzReport, listedFailures, type ReportedSignature } from '../../commands/fuzz/report.ts';
import { withoutClientText } from '../../commands/report/without-client.ts';
import { findSystem, isBuiltIn } from '../../engine/systems/known.ts';
import { attempt } from '../../plan/attempt.ts';
import { EXIT } from '../../plan/exit-codes.ts';
import { isAccount } from '../../report/account.ts';
import { groupedByCause } from '../../report/causes.ts';
import { durationText } from '../../report/duration.ts';
import { countText, listText } from '../../report/explain/words.ts';
import { type FailureDocument, failureOf, unexplained } from '../../report/failure.ts';
import { painter } from '../../report/paint.ts';
import { entriesOf, type ShownFailure } from '../../report/screen/block.ts';
import { noticedParts } from '../../report/screen/noticed.ts';
import { type Part, row } from '../../report/screen/parts.ts';
import { LINES_MAX, type ScreenStyle, screenText, type Verdict } from '../../report/screen/screen.ts';
import {
  ignoredItems,
  limitItems,
  noFailureText,
  plainOutcomesText,
  readBackItems,
  workItems,
} from '../../report/screen/tested.ts';
import { summaryLines } from '../../system/explain/race-summary.ts';
import { detailLines, unfinishedLines } from './details.ts';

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
    rows: [...testedRows(report), ...limitRows(report), ...problemRows(report)],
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
  return commandOn(isLarge || work.includes('recording') ? 'shrink' : 'replay', only.bundle);
}

function shrinkingRemarks({ shrunk, putOff }: ReportedSignature): string[] {
  const words = {
    shrinking: shrunk ? 'shrink it further' : 'shrink it',
    recording: 'explain it',
    checks: 'test its causes',
  };
  const measure = shrunk?.before.faults === shrunk?.after.faults ? 'event' : 'fault';
  return [
    ...(shrunk
      ? [`shrunk from ${countText(shrunk.before[`${measure}s`], measure)} to ${shrunk.after[`${measure}s`]}`]
      : []),
    ...(putOff ? [`no time was left to ${listText(putOff.work.map((work) => words[work]))}`] : []),
  ];
}

function plainShrinkingRemarks({ shrunk, putOff }: ReportedSignature): string[] {
  const words = {
    shrinking: shrunk ? 'simplify it further' : 'simplify it',
    recording: 'explain it',
    checks: 'test its causes',
  };
  const [before = 0, after] = [shrunk?.before.faults, shrunk?.after.faults];
  const left = (putOff?.work ?? []).filter((work) => work !== 'shrinking' || after !== 0);
  const smaller =
    before === after
      ? 'simplified, with as many faults'
      : `simplified from ${countText(before, 'planned fault')} to ${after}, and it still fails`;
  return [
    ...(shrunk ? [smaller] : []),
    ...(left.length > 0 ? [`no time was left to ${listText(left.map((work) => words[work]))}`] : []),
  ];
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

/** Gives each unexpected failure the number of its entry in the list that the terminal shows. */
export function withEntries({ signatures }: FuzzReport): ReportedSignature[] {
  const all = signatures.flatMap((first) => [first, ...(first.otherSymptoms ?? [])]);
  const unexpected = newFirst(all.filter((each) => each.unexpected));
  const causes = new Map(unexpected.map((each) => [each, documentOf(each).explanation?.cause]));
  const entries = groupedByCause(unexpected, (each) => causes.get(each));
  const numbered = (failure: ReportedSignature): ReportedSignature => ({
    ...failure,
    ...(failure.unexpected && { entry: entries.findIndex((entry) => entry.includes(failure)) + 1 }),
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

function testedRows({ summary, session, exercised, races, exitCode }: FuzzReport): Part[] {
  const time = session.runs === summary.runs && timeText(session);
  const data = exitCode === EXIT.unexpected ? [] : readBackItems(exercised);
  return [
    ...row('Tested', [plainOutcomesText(summary), time]),
    ...row('', [...workItems(exercised), races && summaryLines(races)[0]]),
    ...row('Data', data),
  ];
}

function limitRows(report: FuzzReport): Part[] {
  const { summary, exercised, campaign, races, bound, accepted } = report;
  const scope = findSystem(campaign.system)?.scope?.plain;
  const expected = summary.failed - (summary.accepted ?? 0) - summary.unexpected;
  const ignored = [
    !!summary.accepted && `accepted failures in ${countText(summary.accepted, 'run')}`,
    expected > 0 && `failures that the scenario expects in ${countText(expected, 'run')}`,
    ...ignoredItems(exercised),
  ];
  const expired = accepted.counts.filter((each) => hasExpired(each, todayInUtc())).length;
  const hasFailed = report.exitCode === EXIT.unexpected;
  const limits = [
    ...unfinishedLines(report),
    expired > 0 && `the acceptance of ${countText(expired, 'failure')} has expired`,
    ...(hasFailed ? [] : limitItems(exercised, report.firstRunErrors)),
    bound !== null &&
      (bound.probabilityMax < 1
        ? bound.text
        : `only ${countText(bound.runs, 'independent run')}: it takes 300 to show a failure rate below 1 % (--seeds 1..300)`),
  ];
  return [
    ...row('Checked', hasFailed ? [] : [scope && listText(scope.checks)]),
    ...row('Left out', hasFailed ? [] : [...(scope?.turnedOff ?? []), ...(races?.leftOut ?? [])], { rank: 'limit' }),
    ...row('Ignored', ignored, { rank: 'limit' }),
    ...row('Caveats', limits, { rank: 'limit' }),
    ...(hasFailed ? [] : noticedParts(exercised?.loggedErrors)),
  ];
}

function problemRows({ reasons, problems }: FuzzReport): Part[] {
  const texts = reasons.flatMap(({ rule, text }) => (rule === 'unexpected-failure' ? [] : text));
  return row('Problem', [...texts, ...problems], { rank: 'limit', most: 10 });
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
  return {
    tone: caveat === '' ? 'good' : 'doubtful',
    text: `fuzz PASSED: no unexpected failure${when}${caveat}`,
    plain: `fuzz PASSED: ${noFailureText(summary)}${when}${caveat}`,
  };
}
