import { basename, extname, join } from 'node:path';
import { refuseOwnInput, writeWhole } from '../../plan/input/write-file.ts';
import { runName } from '../../plan/run-name.ts';
import { systemReason, UserError } from '../../plan/user-error.ts';
import { DETAIL_EVENTS_MAX } from '../../report/model.ts';
import { subjectOf } from '../../report/subject.ts';
import { windowAround } from '../../report/trace-window.ts';
import { bundleOrNewest } from '../bundles/newest-bundle.ts';
import type { Engine } from '../engine.ts';
import { EXIT } from '../exit-codes.ts';
import type { ScenarioPages } from '../explain/scenario-pages.ts';
import type { CommandOutput } from '../terminal/output.ts';
import { onlyBundles, tracedBundle } from './bundle.ts';
import { type ReportContext, reportContext } from './context.ts';
import { isDatabase, reportModel } from './model.ts';
import { openFile } from './open-file.ts';
import type { ReportFormat, ReportOptions } from './options.ts';
import { readReportSource } from './read.ts';

/** Writes a report. Returns 0 for one that was written, whatever it says; throws a `UserError` for a source it cannot read. */
export async function report(
  given: ReportOptions,
  out: CommandOutput,
  engine: Engine,
  pages: ScenarioPages,
): Promise<number> {
  const options = { ...given, what: bundleOrNewest(given.what, given.reports, out) };
  const path = placeOf(options, out);
  if (path !== null) refuseOwnInput(options.what, path, '--out');
  const context = await reportContext(engine, pages, options.reports);
  const drawn = options.format === 'perfetto' || options.format === 'shiviz';
  const written = drawn ? await traceText(options, context) : await modelText(options, context);
  // What a log may show stays text; annotations are meant as orders, and a page must keep the hashes of its scripts.
  if (path === null)
    out.stdout(written, options.format === 'github' || options.format === 'html' ? 'document' : 'plain');
  else {
    writeReport(path, written);
    out.stderr(`report: ${path}\n`);
    if (options.open) await openFile(path);
  }
  return EXIT.expected;
}

const ENDINGS: Readonly<Record<ReportFormat, string>> = {
  html: 'html',
  junit: 'xml',
  markdown: 'md',
  github: 'txt',
  json: 'report.json',
  perfetto: 'perfetto.json',
  shiviz: 'shiviz.txt',
};

/** Nobody reads a page of HTML off a terminal: there it goes to a file beside the bundles, as with `--open`. Null: stdout. */
function placeOf(
  { what, out: path, open, reports, format }: ReportOptions,
  { toTerminal }: CommandOutput,
): string | null {
  if (path === '-') return null;
  if (path !== null || !(toTerminal || open)) return path;
  return join(reports, `${basename(what, extname(what))}.${ENDINGS[format]}`);
}

async function modelText(options: ReportOptions, context: ReportContext): Promise<string> {
  const model = await reportModel(options, context);
  switch (options.format) {
    case 'html':
      return (await import('./html.ts')).htmlReport(model);
    case 'junit':
      return (await import('../../report/export/junit.ts')).junitReport(model);
    case 'markdown':
      return (await import('../../report/export/markdown.ts')).markdownReport(model);
    case 'github':
      return (await import('../../report/export/github.ts')).githubReport(model);
    default:
      return `${JSON.stringify(model, null, 1)}\n`;
  }
}

/** Formats that draw a single run, from its whole trace. */
async function traceText({ what, format }: ReportOptions, context: ReportContext): Promise<string> {
  if (isDatabase(what) || readReportSource(what).kind !== 'bundle') onlyBundles(what, format);
  const { bundle, traced } = await tracedBundle(what, context);
  if (format === 'shiviz') {
    const { findings, virtualUs } = traced.result;
    const { trace } = windowAround(traced.trace, findings[0]?.atUs ?? virtualUs, DETAIL_EVENTS_MAX);
    return (await import('../../report/export/shiviz.ts')).shivizReport(trace);
  }
  const { system, scenario, variant, seed, derived, profile } = bundle.plan;
  const about = {
    subject: `Subject: ${subjectOf([{ system, profile }])}`,
    run: `${scenario} ${variant} ${runName({ seed, derived })}`,
    bundle: what,
  };
  return (await import('../../report/export/perfetto.ts')).perfettoReport(traced.trace, about);
}

function writeReport(path: string, content: string): void {
  try {
    writeWhole(path, content);
  } catch (error) {
    throw new UserError(`cannot write the report ${path}: ${systemReason(error)}`, 'name a file that can be written');
  }
}
