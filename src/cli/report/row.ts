import { UserError } from '../../plan/user-error.ts';
import { readInteger } from '../argument-values.ts';
import { flag, isSet, type Row, SCENARIOS_OPTION, text, value } from '../row.ts';
import type { ReportFormat, ReportOptions } from './options.ts';

/** Formats of a report; those that draw a single run need a bundle. */
export const REPORT_FORMATS = [
  'html',
  'junit',
  'markdown',
  'text',
  'github',
  'json',
  'perfetto',
  'shiviz',
] as const satisfies readonly ReportFormat[];

export const REPORT: Row<{ readonly name: 'report'; readonly options: ReportOptions }> = {
  name: 'report',
  usage: 'report [what]',
  summary: 'write a report of a run or a campaign, as HTML, for CI or for a trace viewer',
  positionals: [
    ['what', 'a bundle (default: the newest), a campaign database, the output of run --json, or a JSON report'],
  ],
  options: [
    SCENARIOS_OPTION,
    value('format', 'the format of the report (default: html)', REPORT_FORMATS),
    value('out', 'the file to write, or - for stdout (default: a file in reports on a terminal, and otherwise stdout)'),
    flag('open', 'show the file that was written'),
    value('campaign', 'the campaign to report, if the database has several'),
    value('since', 'for a database: the nights to sum up, as 14d or as a date (default: the last 30)'),
    value('reports', 'folder whose subfolder runs holds the bundles (default: reports)'),
    value('mutants', 'the output of mutants --json, to add a table of the mutants'),
    flag('rerun', 'run the failures again, check which faults they need, and save their recordings'),
  ],
  examples: [
    ['$0 report reports/campaigns.db --out report.html', 'the newest campaign as one page'],
    ['$0 report reports/campaigns.db --since 14d --open', 'with the failures and the gains of two weeks of nights'],
    ['$0 report --open', 'the newest bundle in the browser'],
    ['$0 report --format text --out bug.txt', 'the newest bundle as a bug report for maintainers'],
    ['$0 report runs.json --format junit --out junit.xml', 'for a CI system'],
    ['$0 report reports/runs/b.json --format perfetto --out trace.json', 'for ui.perfetto.dev'],
  ],
  notes: [
    'The formats text, perfetto and shiviz show one run, so they need a bundle. The exit code is 0 if the report was',
    'written, even if it shows failures.',
  ].join(' '),
  read: (values) => ({ name: 'report', options: readOptions(values) }),
};

const DAY_MS = 86_400_000;

/** A date begins at midnight in UTC, in which reports give the dates of nights. */
function readSince(given: string): number {
  const days = /^([1-9]\d{0,3})d$/.exec(given)?.[1];
  if (days !== undefined) return Date.now() - Number(days) * DAY_MS;
  // A day that its month lacks would become one of the next month.
  const date = new Date(given);
  if (date.toJSON()?.slice(0, 10) === given) return date.getTime();
  throw new UserError(`--since ${given} is no number of days and no date`, 'write such as 14d or 2027-01-31');
}

function readOptions(values: Record<string, unknown>): ReportOptions {
  const format = (text(values, 'format') ?? 'html') as ReportFormat;
  const out = text(values, 'out') ?? null;
  if (out === '') throw new UserError('--out names no file', 'write such as --out report.html');
  const campaign = text(values, 'campaign');
  const since = text(values, 'since');
  return {
    what: text(values, 'what') ?? '',
    open: isSet(values, 'open'),
    ...(isSet(values, 'rerun') && { rerun: true }),
    format,
    out,
    campaign: campaign === undefined ? null : readInteger('--campaign', campaign, 1, 1e9),
    ...(since !== undefined && { sinceMs: readSince(since) }),
    mutants: text(values, 'mutants') ?? null,
    reports: text(values, 'reports') ?? 'reports',
  };
}
