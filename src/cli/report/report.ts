import { basename, extname, join, resolve } from 'node:path';
import { onlyBundles, traceOfBundle } from '../../commands/report/bundle.ts';
import { type ReportContext, reportContext } from '../../commands/report/context.ts';
import { withLaunches } from '../../commands/report/launches.ts';
import { otherBuildOf } from '../../commands/report/other-build.ts';
import { readReportSource } from '../../commands/report/read.ts';
import type { Engine } from '../../commands/runner/engine.ts';
import { EXIT } from '../../plan/exit-codes.ts';
import { isForOwnEyes, orCannotWrite, refuseOwnInput, writeAskedFor } from '../../plan/input/write-file.ts';
import { publishedData } from '../../plan/publishing/data.ts';
import { IS_CI, withholdsText } from '../../plan/publishing/mode.ts';
import { privatePath } from '../../plan/publishing/private.ts';
import { runTitle } from '../../plan/run-name.ts';
import { DETAIL_EVENTS_MAX } from '../../report/model.ts';
import { recordingBeside, SavedRun } from '../../report/recording/load.ts';
import type { ScenarioPages } from '../../report/scenarios/pages.ts';
import { subjectOf } from '../../report/subject.ts';
import { windowAround } from '../../report/trace-window.ts';
import { bundleOrNewest } from '../newest-bundle.ts';
import type { CommandOutput } from '../terminal/output.ts';
import { isDatabase, reportModel } from './model.ts';
import { openFile } from './open-file.ts';
import { mayBeBugReport, type ReportFormat, type ReportOptions } from './options.ts';

/** Nobody reads these but a CI service. */
const FOR_CI: readonly ReportFormat[] = ['junit', 'github'];
const HAS_TEXT = 'this report has the text of your programs and settings, so look for secrets before you share it';

/** Writes a report. Returns 0 for one that was written, whatever it says; throws a `UserError` for a source it cannot read. */
export async function report(
  given: ReportOptions,
  out: CommandOutput,
  engine: Engine,
  pages?: ScenarioPages,
): Promise<number> {
  const options = { ...given, what: bundleOrNewest(given.what, given.reports, out) };
  if (options.out !== null) refuseOwnInput(options.what, options.out, '--out');
  const saved = options.rerun ? undefined : recordingBeside(options.what);
  if (saved !== undefined) out.stderr(`firedrill report: reading ${saved.file.path}; --rerun runs the plan\n`);
  const otherBuild = saved && otherBuildOf(saved.bundle, engine.versions);
  if (otherBuild !== undefined) out.stderr(`${otherBuild}\n`);
  const source = saved ?? (await reportContext(engine, pages ?? (await engine.pages!()), options.reports));
  const path = placeOf(options, out);
  const drawn = options.format === 'perfetto' || options.format === 'shiviz';
  const hasText = !FOR_CI.includes(options.format) && isForOwnEyes(path, options.reports);
  const written = drawn ? await traceText(options, source) : await modelText(options, source, hasText, otherBuild);
  if (hasText && withholdsText()) out.stderr(`firedrill report: ${HAS_TEXT}\n`);
  // What a log may show stays text; annotations are meant as orders, and a page must keep the hashes of its scripts.
  if (path === null)
    out.stdout(written, options.format === 'github' || options.format === 'html' ? 'document' : 'plain');
  else {
    orCannotWrite(`the report ${path}`, 'name a file that can be written', () =>
      writeAskedFor(path, written, options.reports),
    );
    out.stderr(`report: ${path}\n`);
    if (options.open) await openFile(path);
  }
  return EXIT.expected;
}

const ENDINGS: Readonly<Record<ReportFormat, string>> = {
  html: 'html',
  junit: 'xml',
  markdown: 'md',
  text: 'bug.txt',
  github: 'txt',
  json: 'report.json',
  perfetto: 'perfetto.json',
  shiviz: 'shiviz.txt',
};

/** Nobody reads a page of HTML off a terminal: there it goes to a file, as with `--open`. Null: stdout. */
function placeOf(
  { what, out: path, open, reports, format }: ReportOptions,
  { toTerminal }: CommandOutput,
): string | null {
  if (path === '-') return null;
  if (path !== null || !(toTerminal || open)) return path;
  const name = `${basename(what, extname(what))}.${ENDINGS[format]}`;
  return withholdsText() && !IS_CI && !FOR_CI.includes(format) ? privatePath(name, resolve(what)) : join(reports, name);
}

async function modelText(
  options: ReportOptions,
  source: ReportContext | SavedRun,
  hasText: boolean,
  otherBuild?: string,
): Promise<string> {
  const stored = await reportModel(options, source, otherBuild);
  const bundleOf = (): string | undefined =>
    readReportSource(options.what).kind === 'bundle' ? options.what : undefined;
  const whole = mayBeBugReport(options) && stored.kind === 'bundle' ? withLaunches(stored, bundleOf()) : stored;
  const told = withholdsText() ? { ...whole, problems: [...whole.problems, HAS_TEXT] } : whole;
  const model = hasText ? told : publishedData(whole);
  switch (options.format) {
    case 'html':
      return (await import('../../commands/report/html.ts')).htmlReport(model, hasText);
    case 'junit':
      return (await import('../../report/export/junit.ts')).junitReport(model);
    case 'markdown':
      return (await import('../../report/export/markdown.ts')).markdownReport(model);
    case 'text': {
      const { withConfirmation } = await import('../../replicated/confirm/saved.ts');
      return (await import('../../report/export/text.ts')).textReport(withConfirmation(model));
    }
    case 'github':
      return (await import('../../report/export/github.ts')).githubReport(model);
    default:
      return (await import('../../report/listed-failures.ts')).jsonReport(model);
  }
}

async function wholeTrace({ what, format }: ReportOptions, source: ReportContext | SavedRun) {
  if (source instanceof SavedRun)
    return { result: source.result, trace: source.trace(), subject: source.report().subject };
  if (isDatabase(what) || readReportSource(what).kind !== 'bundle') onlyBundles(what, format);
  const { result, trace } = await traceOfBundle(what, source);
  return { result, trace, subject: `Subject: ${subjectOf([result.plan])}` };
}

/** Formats that draw a single run, from its whole trace. */
async function traceText(options: ReportOptions, source: ReportContext | SavedRun): Promise<string> {
  const { result, trace, subject } = await wholeTrace(options, source);
  if (options.format === 'shiviz') {
    const window = windowAround(trace, result.findings[0]?.atUs ?? result.virtualUs, DETAIL_EVENTS_MAX);
    return (await import('../../report/export/shiviz.ts')).shivizReport(window.trace);
  }
  const { plan } = result;
  const about = { subject, run: runTitle(plan), bundle: options.what };
  return (await import('../../report/export/perfetto.ts')).perfettoReport(trace, about);
}
