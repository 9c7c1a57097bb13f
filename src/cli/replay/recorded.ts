/** `replay` without a run: it shows a bundle's recording, or else the little that the bundle itself has kept. */

import type { BundleContent } from '../../campaign/storage/bundle-form.ts';
import { readIntact } from '../../campaign/storage/bundles/bundle.ts';
import { otherBuildOf } from '../../commands/report/other-build.ts';
import type { Engine } from '../../commands/runner/engine.ts';
import { countText } from '../../plan/count-text.ts';
import { EXIT } from '../../plan/exit-codes.ts';
import { type Account, isAccount } from '../../report/account.ts';
import { durationText } from '../../report/duration.ts';
import type { Explanation } from '../../report/explanation.ts';
import { runWords } from '../../report/failure.ts';
import { type Painter, painter } from '../../report/paint.ts';
import { plainText } from '../../report/plain-text.ts';
import type { Kept, SavedRun } from '../../report/recording/load.ts';
import { screenText } from '../../report/screen/screen.ts';
import type { OutputLine } from '../../report/trace-model.ts';
import { type TraceLine, traceTable } from '../../report/trace-table.ts';
import { failureScreen, pageCommand, savedAccount } from '../failure-screen.ts';
import { logLines, logsWithin } from '../terminal/logs.ts';
import type { CommandOutput } from '../terminal/output.ts';
import type { ReplayOptions } from './options.ts';
import { asksForPart, checkKinds, hostOf, partOf } from './part.ts';
import { isWithin } from './system-calls.ts';

/** These options look into the living run. */
export function needsRun({ rerun, record, exportTo, core, exec, execForUs, history }: ReplayOptions): boolean {
  return rerun === true || record === true || (exportTo ?? core ?? exec ?? execForUs ?? history) !== undefined;
}

/** Whether a recording answers these options even where the plan could run. */
export function isView(options: ReplayOptions): boolean {
  return (options.logs === true || options.strace === true) && !needsRun(options);
}

interface Shown {
  readonly logs?: readonly OutputLine[];
  readonly systemCalls?: readonly string[];
  readonly trace?: readonly TraceLine[];
  /** A sentence for each part that a list lacks. */
  readonly gaps: readonly string[];
}

function shownOf(saved: SavedRun, given: ReplayOptions): Shown {
  const { hosts } = saved.summary;
  const options = { ...given, node: hostOf(given.node, hosts) };
  const { fromUs, untilUs, node } = options;
  const gaps: string[] = [];
  const itemsOf = <Item>({ items, leftOut }: Kept<Item>, what: string): readonly Item[] => {
    if (leftOut > 0) gaps.push(`The recording had no room for the first ${leftOut} ${what}. --rerun shows all.`);
    return items;
  };
  const calls = options.strace ? saved.calls() : undefined;
  for (const fromUs of calls?.gapsUs ?? [])
    gaps.push(
      `The recording lacks the calls of a long wait, from ${durationText(fromUs)} to its end. --rerun shows all.`,
    );
  const name = node === null ? null : hosts[node]!;
  const wantsRecords = options.json ? !options.logs : !isView(options) && (options.raw || asksForPart(options));
  return {
    ...(calls && {
      systemCalls: itemsOf(calls, 'system calls')
        .filter(({ atUs, host }) => isWithin(options, atUs, host))
        .map(({ line }) => line),
    }),
    ...(options.logs && { logs: logsWithin(itemsOf(saved.logs(), 'lines'), fromUs, untilUs, name) }),
    ...(wantsRecords && { trace: partOf(itemsOf(saved.records(), 'records'), options, saved.result, null) }),
    gaps,
  };
}

/** A view ends with the code of the recorded run. A replay that could not be made has shown nothing new, and ends with 2. */
export function showRecording(saved: SavedRun, options: ReplayOptions, out: CommandOutput, engine: Engine): number {
  checkKinds(options.kinds);
  const shown = shownOf(saved, options);
  const { path } = saved.file;
  const { hash, events } = saved.bundle.expected;
  const otherBuild = otherBuildOf(saved.bundle, engine.versions);
  const ending = isView(options)
    ? `recorded: hash ${hash}, ${countText(events, 'event')}. Nothing was run: this is ${path}, and --rerun runs the plan${options.strace ? ' and shows the data of the calls' : ''}.`
    : `NOT RUN HERE: the plan cannot run, so this is its recording ${path} (hash ${hash}, ${countText(events, 'event')}).`;
  if (options.json) {
    const document = {
      ...documentOf(saved.bundle, saved.summary.account, options, engine),
      ...resultOf(saved),
      otherBuild,
    };
    const { gaps, ...parts } = shown;
    out.stdout(`${JSON.stringify({ ...document, ...parts, ...(gaps.length > 0 && { gaps }) }, null, 2)}\n`);
  } else if ((shown.logs ?? shown.systemCalls ?? shown.trace) === undefined) {
    const verdict = 'NOT RUN HERE: the run cannot be repeated here, so this is its recording';
    out.stdout(keptText(options.bundle, saved.bundle, saved.summary.account, { verdict, otherBuild }, out), 'painted');
  } else {
    const remarks = [...shown.gaps, ...(otherBuild ? [otherBuild] : []), ending].map(plainText);
    const lines = [...bodyLines(saved, shown, painter(out.colour)), '', ...remarks];
    out.stdout(`${lines.join('\n')}\n`, 'painted');
  }
  if (!isView(options)) return EXIT.inconclusive;
  return saved.summary.account.isExpected ? EXIT.expected : EXIT.unexpected;
}

/** Nothing can be shrunk where nothing runs, so the next step is the page. */
function keptText(
  path: string,
  { plan, expected }: BundleContent,
  { explanation, isExpected }: Account,
  { verdict, otherBuild }: { readonly verdict: string; readonly otherBuild?: string | undefined },
  out: CommandOutput,
): string {
  const failure = { path, plan, traceHash: expected.hash, explanation, isExpected };
  const screen = failureScreen(failure, otherBuild ? [otherBuild] : [], { tone: 'doubtful', text: verdict });
  return screenText({ ...screen, next: pageCommand(path) }, out);
}

const titleOf = ({ plan, expected }: BundleContent): string => plainText(`${runWords(plan)}: ${expected.verdict}`);

function bodyLines({ bundle, summary }: SavedRun, { logs, systemCalls, trace = [] }: Shown, paint: Painter): string[] {
  const title = titleOf(bundle);
  if (logs ?? systemCalls)
    return [title, ...(systemCalls ?? []).map(plainText), ...(logs ? logLines(logs, paint) : [])];
  const table = traceTable(trace, (host) => (host < 0 ? '-' : (summary.hosts[host] ?? `host-${host}`)));
  return [`${title} (${summary.meaning})`, ...summary.findings.map((line) => `  ${line}`), '', table].map(plainText);
}

/** The document of a replay. Nothing was compared, so `reproduced` and the actual hash are null. */
export function documentOf(
  { plan, expected, firedrill, node }: BundleContent,
  {
    explanation,
    isExpected,
    virtualUs,
  }: Pick<Account, 'isExpected' | 'virtualUs'> & { explanation: Explanation | null },
  options: ReplayOptions,
  { versions }: Engine,
): object {
  return {
    bundle: options.bundle,
    recording: null,
    scenario: plan.scenario,
    variant: plan.variant,
    seed: plan.seed,
    reproduced: null,
    modelChanged: false,
    otherNode: false,
    differences: [],
    firstDifference: null,
    versions: { bundle: { firedrill, node }, replay: versions },
    hash: { expected: expected.hash, actual: null },
    verdict: expected.verdict,
    expected: isExpected,
    property: expected.property,
    explanation,
    account: savedAccount(options.bundle, { ...plan, traceHash: expected.hash }, explanation),
    events: expected.events,
    virtualUs,
    trace: [],
  };
}

function resultOf({ file, result: { reason, findings } }: SavedRun): object {
  return { recording: file.path, reason, findings, environmentChanges: [] };
}

/** For a bundle of Linux programs without a recording. Undefined if it has not kept what is asked for. */
export function showAccount(options: ReplayOptions, out: CommandOutput, engine: Engine): number | undefined {
  const bundle = readIntact(options.bundle).content as unknown as BundleContent;
  const { account, environment } = bundle;
  const wantsMore = options.strace || (!options.logs && (options.raw || asksForPart(options)));
  if (environment === undefined || !isAccount(account) || wantsMore) return undefined;
  const logs = options.logs ? lastLines(account.output ?? {}, options) : undefined;
  if (options.json) {
    out.stdout(`${JSON.stringify({ ...documentOf(bundle, account, options, engine), logs }, null, 2)}\n`);
    return EXIT.inconclusive;
  }
  const kept = logs ? "the last lines of each node's output" : 'the explanation';
  const verdict = `NOT RUN HERE: the run cannot be repeated, and has no recording. Its file has kept ${kept}.`;
  const text = logs
    ? [titleOf(bundle), ...logLines(logs, painter(out.colour)), '', verdict, ''].join('\n')
    : keptText(options.bundle, bundle, account, { verdict }, out);
  out.stdout(text, 'painted');
  return EXIT.inconclusive;
}

/** An account has the lines of each node as `SECONDS s  TEXT`. */
function lastLines(output: Readonly<Record<string, readonly string[]>>, options: ReplayOptions): OutputLine[] {
  const names = Object.keys(output);
  const host = hostOf(options.node, names);
  const lines = Object.entries(output).flatMap(([node, printed]) =>
    printed.map((line): OutputLine => {
      const atUs = Math.round(Number.parseFloat(line) * 1e6);
      return { atUs, node, kind: 'output', text: line.slice(line.indexOf('  ') + 2) };
    }),
  );
  const sorted = lines.sort((one, other) => one.atUs - other.atUs);
  return logsWithin(sorted, options.fromUs, options.untilUs, host === null ? null : names[host]!);
}
