import { dirname } from 'node:path';
import { UNKNOWN_COMMIT } from '../../campaign/commit.ts';
import { covers } from '../../campaign/known-failures/signature.ts';
import { seenText } from '../../campaign/known-failures/triage.ts';
import type { SourceCount } from '../../campaign/search/source-sum.ts';
import type { CampaignSpec } from '../../campaign/storage/database/rows.ts';
import { DEFAULT_STRATEGY } from '../../campaign/strategy.ts';
import { FIRST_SYSTEM_ID } from '../../cluster/registry/registry.ts';
import { type FuzzReport, listedFailures, type ReportedOdd } from '../../commands/fuzz/report.ts';
import { presetOfCampaign, resumeWords } from '../../commands/verdict/campaign.ts';
import { percent } from '../../commands/verdict/outcomes.ts';
import { isBuiltIn } from '../../engine/systems/known.ts';
import { beginningText, countText } from '../../plan/count-text.ts';
import type { RunResult } from '../../plan/result.ts';
import { runTitle, scenarioWords } from '../../plan/run-name.ts';
import { NONDETERMINISM } from '../../plan/run-record.ts';
import { durationText } from '../../report/duration.ts';
import { wholeLines } from '../../report/exercised.ts';
import { fittedTable } from '../../report/fitted-table.ts';
import type { Painter } from '../../report/paint.ts';
import { plainText } from '../../report/plain-text.ts';
import { rowLines } from '../../report/rows.ts';
import { summaryLines } from '../../system/explain/race-summary.ts';
import { paceText, roundedText } from './progress-text.ts';

const DETAIL_CHARACTERS = 200;
const LISTED_APART = ['unexpected-failure', 'lost-run', 'nondeterminism'];

/** All counts of a campaign, for `--verbose`. */
export function detailLines(report: FuzzReport, paint: Painter, columns: number): string[] {
  const isModel = isBuiltIn(report.campaign.system);
  return [
    ...signatureLines(report, paint, columns),
    ...oddLines('lost (says nothing about the system)', report.lost, paint),
    ...oddLines('nondeterministic', report.nondeterministic, paint),
    ...report.reasons.flatMap(({ rule, text }) => (LISTED_APART.includes(rule) ? [] : paint.doubtful(plainText(text)))),
    ...report.problems.map((problem) => paint.bad(problem)),
    ...totalsLines(report, paint),
    ...rowLines(report.rows.filter(({ label }) => label === 'Checked' || label === 'Left out')).map(plainText),
    ...[...(report.exercised ? wholeLines(report.exercised) : []), ...excusedBundleLines(report)].map(plainText),
    ...sourceLines(report, columns),
    ...(report.races === undefined ? [] : summaryLines(report.races)).map(plainText),
    ...(isModel ? [] : [`Subject: ${report.subject}`]),
    `campaign ${report.campaign.id} of ${report.campaign.db}: ${stateText(report)}`,
    ...commitLines(report),
    ...sizeLines(report, paint),
    sessionLine(report),
    ...(isModel ? [] : timeLines(report)),
    ...rareCount(report),
  ];
}

/** The checks that the end of the campaign has cut off. */
function unfinishedLines(report: FuzzReport): string[] {
  const line = (what: string, runs: number | undefined, verb: string): string[] =>
    runs ? [`${what} because the campaign ended first: ${runs}${resumeAdvice(report, verb)}`] : [];
  return [
    ...line('runs that were cut off, and have no verdict,', report.unfinished, 'repeats'),
    ...line('failed runs that were not repeated', report.summary.unrepeated, 'repeats'),
  ];
}

function shareOfCost(some: readonly SourceCount[], all: readonly SourceCount[]): string {
  const costOf = (sources: readonly SourceCount[]): number => sources.reduce((sum, { cost }) => sum + cost, 0);
  return `${Math.round((100 * costOf(some)) / costOf(all))} %`;
}

function excusedBundleLines({ excusedBundles: [first] = [] }: FuzzReport): string[] {
  if (first === undefined) return [];
  return [`${dirname(first)} has bundles that are named after the excused lines, for firedrill replay FILE --logs`];
}

function commitLines({ campaign: { project } }: FuzzReport): string[] {
  if (project === undefined || project.commit === UNKNOWN_COMMIT) return [];
  return [`commit ${project.commit}${project.dirty ? ' with changed files' : ''}`];
}

function resumeAdvice({ campaign }: FuzzReport, verb: string): string {
  return campaign.shards === undefined ? `; ${resumeWords(campaign, campaign.state)} ${verb} them` : '';
}

export function extentText({ seedFrom, seedTo }: Pick<CampaignSpec, 'seedFrom' | 'seedTo'>): string {
  return seedTo < 0 ? `seeds from ${seedFrom}` : `seeds ${seedFrom}..${seedTo}`;
}

function stateText({ campaign }: FuzzReport): string {
  const { state, scenarios, variants, shards } = campaign;
  const what = scenarios.map((scenario, i) =>
    variants[i] === 'swarm' ? campaign.system : scenarioWords({ scenario, variant: variants[i] ?? '' }),
  );
  const advice = shards === undefined ? ` go on with ${resumeWords(campaign, campaign.state)};` : '';
  const partial = state === 'interrupted' ? ` PARTIAL, interrupted;${advice}` : '';
  return `${state};${partial} ${extentText(campaign)} of ${what.join(', ')} (${strategyText(campaign)})`;
}

function totalsLines(report: FuzzReport, paint: Painter): string[] {
  const { summary, bound, features } = report;
  const { runs, passed, failed, inconclusive, unexpected, accepted = 0, missedAim = 0, byReason } = summary;
  const failures = `${failed - accepted} failed${unexpected === failed - accepted ? '' : ` (${countText(unexpected, 'run')} did not end as expected)`}`;
  const { limits } = presetOfCampaign(report.campaign);
  const shares = Object.entries(byReason).flatMap(([reason, all]) => {
    const count = reason === 'vacuous' ? all - missedAim : all;
    const limit = limits.find(({ outcomes }) => outcomes.some((each) => each === reason));
    const share = limit ? ` = ${percent(count / (runs - missedAim))} of at most ${percent(limit.share)}` : '';
    return count === 0 ? [] : `${count} ${reason}${share}`;
  });
  if (missedAim > 0)
    shares.push(
      `${missedAim} derived from others, in which no fault took effect, which does not count against the system`,
    );
  return [
    `${countText(runs, 'run')}: ${passed} passed, ${unexpected > 0 ? paint.bad(failures) : failures}, ${accepted === 0 ? '' : `${accepted} ended in an accepted failure, `}${inconclusive} inconclusive`,
    ...report.accepted.lines.map(plainText),
    ...unfinishedLines(report),
    ...(summary.derived > 0
      ? [`the search derived ${summary.derived} of them from earlier runs; those are repeated from their bundles`]
      : []),
    ...(shares.length === 0 ? [] : [`inconclusive: ${shares.join('; ')}`]),
    ...(bound === null ? [] : [paint.good(bound.text)]),
    ...(features === 0 ? [] : [`coverage: ${features} features`]),
  ];
}

/** Without derived runs, the shares are those that the user has asked for. */
function sourceLines({ summary: { sources, derived } }: FuzzReport, columns: number): string[] {
  if (!derived) return [];
  const rows = sources.map((each) => {
    const { source, strategy, runs, newTargets, failures } = each;
    return [source, strategy || '-', runs, shareOfCost([each], sources), newTargets, failures];
  });
  return [fittedTable(['source', 'strategy', 'runs', 'cost', 'new targets', 'failures'], rows, columns)];
}

/** Sizes are bounds for our random plans; a scenario is as large as its incident. */
function sizeLines({ summary, campaign }: FuzzReport, paint: Painter): string[] {
  if (summary.runs === 0) return [];
  // The ranges were chosen for that system, whose events are many and small.
  const random = campaign.variants.includes('swarm') && campaign.system === FIRST_SYSTEM_ID;
  const text = summary.sizes.map(({ name, median }) => {
    const several = name === 'acknowledged' ? 'acknowledged operations' : name;
    return countText(median, several.replace(/s\b/, ''), several);
  });
  const warnings = summary.sizes
    .filter(({ within }) => random && !within)
    .map(({ name, median, min, max }) => {
      const range = max < 0 ? `at least ${min}` : `${min} to ${max}`;
      return paint.doubtful(`the median of ${name} is ${median}, it should be ${range}`);
    });
  return [`median run: ${text.join(', ')}`, ...warnings];
}

function sessionLine({ session, campaign }: FuzzReport): string {
  const { runs, wallMs, runsPerSecond, eventsPerSecond, virtualUs } = session;
  const virtualUsPerSecond = Math.round((virtualUs * 1_000) / Math.max(1, wallMs));
  const workers = campaign.jobs === 1 ? '1 worker' : `${campaign.jobs} workers`;
  return [
    `${campaign.shards === undefined ? 'this session' : 'all shards'}: ${runs} ${runs === 1 ? 'run' : 'runs'} in ${durationText(wallMs * 1_000)} ${campaign.engine === 'local' ? `with ${workers}` : `over ${campaign.engine}`}`,
    paceText(runsPerSecond),
    `${roundedText(eventsPerSecond)} events/s`,
    `${durationText(virtualUsPerSecond)} of simulated time a second`,
  ].join(', ');
}

function timeLines({ session: { spentMs } }: FuzzReport): string[] {
  if (spentMs === undefined || spentMs.search === 0) return [];
  const { start, search, further } = spentMs;
  const share = (ms: number): string => `${Math.round((100 * ms) / (start + search + further))} %`;
  return [
    `time: ${share(search)} searching, ${share(further)} repeating, recording and explaining, ${share(start)} before the search`,
  ];
}

function signatureLines({ signatures, accepted }: FuzzReport, paint: Painter, columns: number): string[] {
  if (signatures.length === 0) return [];
  const rows = signatures.map(({ count, signature, triage, firstSeed, firstRun, unexpected }) => {
    const isAccepted =
      !unexpected && accepted.counts.some((each) => each.runs > 0 && covers(each.signature, signature));
    const seen = isAccepted ? 'accepted' : unexpected || triage.seen !== 'new' ? seenText(triage) : 'expected';
    return [count, unexpected ? paint.bad(signature) : signature, seen, firstRun ?? firstSeed];
  });
  const lines = listedFailures(signatures).flatMap(({ triage, replay, shrink, record, headline, unexpected }) => [
    ...(headline && unexpected ? [plainText(`${seenText(triage)}: ${headline}`)] : []),
    // An accepted failure has no other line here, so its entry would seem to belong to the failure above it.
    ...(triage.seen === 'corpus' && (unexpected || replay !== null) ? [`  ${triage.entry}: ${triage.note}`] : []),
    ...(replay === null ? [] : [`  replay: ${replay}`]),
    ...(shrink === null ? [] : [`  shrink: ${shrink}`]),
    ...(record === undefined ? [] : [`  make its recording: ${record}`]),
  ]);
  return [...lines, fittedTable(['failures', 'signature', 'triage', 'first seed'], rows, columns)];
}

function oddLines(what: string, runs: readonly ReportedOdd[], paint: Painter): string[] {
  if (runs.length === 0) return [];
  return [
    paint.bad(`${what}:`),
    ...runs.map(({ scenario, variant, seed, derived, reason, detail, again }) => {
      const line = `  ${runTitle({ scenario, variant, seed, derived })}: ${reason} ${reason === NONDETERMINISM ? differenceText(detail) : plainText(beginningText(detail, DETAIL_CHARACTERS))}`;
      return again === null ? line : `${line}\n    again: ${again}`;
    }),
  ];
}

/** `detail` is as src/campaign/storage/run-row.ts stores it. */
function differenceText(detail: string): string {
  const { first, second, calls = [] } = JSON.parse(detail);
  const outcome = ({ verdict, traceHash, events }: RunResult): string =>
    `${verdict} (hash ${traceHash}, ${countText(events, 'event')})`;
  return [`- the first run ended as ${outcome(first)}, and the second as ${outcome(second)}`, ...calls]
    .map(plainText)
    .join('\n    ');
}

function rareCount({ rareMarks }: FuzzReport): string[] {
  const { length } = rareMarks.filter(({ onlyElsewhere }) => onlyElsewhere === '');
  return length === 0 ? [] : [`coverage points reached in less than 0.1 % of the runs: ${length} (--rare lists them)`];
}

export function markLines({ rareMarks, summary }: FuzzReport, columns: number): string[] {
  const reachable = rareMarks.filter(({ onlyElsewhere }) => onlyElsewhere === '');
  const elsewhere = rareMarks.filter(({ onlyElsewhere }) => onlyElsewhere !== '');
  if (rareMarks.length === 0) return [];
  const lines: string[] = [];
  if (reachable.length > 0) {
    const head = ['mark reached in less than 0.1 % of the runs', 'runs', 'scenarios that must reach it'];
    const rows = reachable.map(({ mark, runs, scenarios }) => [mark, runs, scenarios.join(', ') || '-']);
    lines.push(fittedTable(head, rows, columns));
  } else
    lines.push(
      `every coverage point that runs with random faults can reach was reached in at least 0.1 % of the ${countText(summary.runs, 'run')}`,
    );
  // Why each cannot be reached stands in the system's table of marks and in the JSON; here only what contradicts it.
  if (elsewhere.length > 0)
    lines.push(
      `${elsewhere.length} coverage points belong to scenarios: runs with random faults cannot reach them (--json has the reasons)`,
    );
  for (const { mark, runs, onlyElsewhere } of elsewhere) {
    if (runs > 0) lines.push(`  ${mark} (${onlyElsewhere}) was reached in ${countText(runs, 'run')} all the same`);
  }
  return lines;
}

/** Only a user who has chosen a strategy needs its name. */
export function strategyText({ strategy, runs, shard, shards }: Omit<CampaignSpec, 'campaignSeed'>): string {
  return [
    strategy === DEFAULT_STRATEGY ? 'random faults' : strategy,
    ...(runs === undefined ? [] : [`at most ${countText(runs, 'run')}`]),
    ...(shard === undefined ? [] : [`shard ${shard}`]),
    ...(shards === undefined ? [] : [`merged from ${shards} ${shards === 1 ? 'shard' : 'shards'}`]),
  ].join(', ');
}
