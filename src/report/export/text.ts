/** A bug report of about a page in plain text, for a mail or an issue. */
import { countText } from '../../plan/count-text.ts';
import { UserError } from '../../plan/user-error.ts';
import { FAULTS_TITLE } from '../explanation.ts';
import type { FailureDocument } from '../failure.ts';
import { wrappedCell } from '../fitted-table.ts';
import type { ReportListing, ReportModel } from '../model.ts';
import { painter } from '../paint.ts';
import { plainText, withoutOrders } from '../plain-text.ts';
import { stepLines } from '../screen/block.ts';
import { COLUMNS, shownText } from '../screen/parts.ts';
import { bugReportOf, commitSentences, problemsOf, REPLAY_WORDS } from './bug-report.ts';

/** Of a node that neither the symptom nor a step names. */
const OTHER_LOG_LINES = 3;
const SYSTEM_FILE = /^\/(etc|(usr\/)?lib(64)?)\//;
const OLDER =
  'This bundle is too old to list its requests and faults. `firedrill report --rerun` adds them where the programs can run.';

const paragraph = (text: string): string => wrappedCell(shownText(text), COLUMNS);

function section(title: string, lines: readonly string[]): string {
  return `${paragraph(title)}\n${lines.join('\n').replace(/^(?=.)/gm, '  ')}`;
}

function isNamed(host: string, { symptom, steps }: FailureDocument): boolean {
  const texts = [symptom, ...steps.flatMap(({ actor, text }) => [actor, text])];
  return texts.some((text) => text.split(/[^\w-]+/).includes(host));
}

/** What a page has room for. The Markdown report has the rest. */
function shortLines({ kind, host, lines }: ReportListing, document: FailureDocument): readonly string[] {
  if (kind === 'binaries') {
    const own = lines.filter((line) => !SYSTEM_FILE.test(line));
    return own.length === lines.length ? own : [...own, `and ${countText(lines.length - own.length, 'system file')}`];
  }
  const left = lines.length - OTHER_LOG_LINES;
  if (host === undefined || left <= 1 || isNamed(host, document)) return lines;
  return [`[the first ${left} of them are only in the Markdown report]`, ...lines.slice(left)];
}

export function textReport(model: ReportModel): string {
  const report = bugReportOf(model);
  if (report === undefined)
    throw new UserError(
      `--format text describes one failure of your own programs, and ${model.made.source} is not the bundle of one`,
      'name such a bundle, or use --format markdown',
    );
  const { document, origin, listings, signature, replay } = report;
  const { symptom, facts, steps, faults = [], otherFaults } = document;
  const isOlder = !listings.some(({ kind }) => kind === 'faults');
  const run = [`The run is ${model.title}, and its failure is "${signature}".`, ...commitSentences(model)];
  const parts = [
    [symptom, ...facts].map(paragraph).join('\n'),
    paragraph(origin),
    ...[...problemsOf(model), ...(isOlder ? [OLDER] : [])].map(paragraph),
    [
      'Steps',
      ...stepLines(steps, painter(false)),
      ...(faults.length > 0 ? [section(FAULTS_TITLE, faults.map(paragraph))] : []),
      ...(otherFaults > 0 ? [`These steps leave out ${countText(otherFaults, 'fault')}.`] : []),
    ].join('\n'),
    ...listings.filter(({ kind }) => kind !== 'calls').map((each) => section(each.title, shortLines(each, document))),
    replay === null ? paragraph(run.join(' ')) : section([...run, REPLAY_WORDS].join(' '), [replay]),
  ];
  return `${withoutOrders(plainText(parts.join('\n\n')))}\n`;
}
