import { beginningText, countText } from '../../plan/count-text.ts';
import { groupWords, scenarioName } from '../../plan/run-name.ts';
import { binaryCoverageLines, briefCoverageLines } from '../binary-coverage.ts';
import { durationText } from '../duration.ts';
import {
  type BriefStep,
  comparisonLines,
  type Explanation,
  FAULTS_TITLE,
  headlineOf,
  linesBelow,
  secondsText,
} from '../explanation.ts';
import type { FailureDocument } from '../failure.ts';
import { errorLines } from '../first-run.ts';
import { documentOf, entriesOf } from '../listed-failures.ts';
import { logsAroundLines } from '../logs-around.ts';
import type { ReportGroup, ReportModel, ReportScenario, ReportSignature } from '../model.ts';
import { nightWords } from '../night-words.ts';
import type { WordTable } from '../nights.ts';
import { plainText, withoutOrders } from '../plain-text.ts';
import { testedLines } from '../rows.ts';
import { shortfallOf } from '../shortfall.ts';
import { bugReportOf, commitSentences, problemsOf, REPLAY_WORDS } from './bug-report.ts';

/** A step summary may have 1 MiB; what is longer is refused as a whole. */
export const MARKDOWN_BYTES_MAX = 1024 * 1024;
const EXPLAINED_MAX = 5;
const ROWS_MAX = 200;
/** The page has all nights of the span, and the charts. */
const NIGHTS_MAX = 7;
const CELL_CHARACTERS_MAX = 300;

/** A report as GitHub-flavoured Markdown, below 1 MiB: what is left out is counted. All text is escaped. */
export function markdownReport(model: ReportModel): string {
  const parts = (bugReportParts(model) ?? summaryParts(model)).filter((part) => part !== '');
  // CI prints this file, and not every text in it has passed through `safe`.
  return fitting(parts.map((part) => withoutOrders(plainText(part))));
}

function bugReportParts(model: ReportModel): string[] | undefined {
  const report = bugReportOf(model);
  if (report === undefined) return undefined;
  const { document, origin, listings, signature, replay } = report;
  return [
    `# ${escaped(document.symptom)}`,
    document.facts.map(safe).join(' '),
    safe(origin),
    problemsPart(model),
    '## Steps',
    ...failureParts(document),
    ...listings.map(({ title, lines }) => `## ${safe(title)}\n\n${verbatim(lines)}`),
    '## Repeating the run',
    `The run is ${safe(model.title)}, and its failure is ${code(signature)}.`,
    ...commitSentences(model, code),
    ...(replay === null ? [] : [REPLAY_WORDS, verbatim([replay])]),
  ];
}

function summaryParts(model: ReportModel): string[] {
  const entries = entriesOf(model);
  return [
    headPart(model),
    gatePart(model),
    problemsPart(model),
    nightsPart(model),
    ...entries
      .filter(([first], place) => first!.unexpected || place === 0)
      .slice(0, EXPLAINED_MAX)
      .map((entry) => stepsPart(entry, model)),
    signaturesPart(entries),
    linesPart('The upgrade', model.upgrade),
    linesPart('The search for races', model.races),
    linesPart(
      'The code that was reached',
      model.binaries?.flatMap(model.gate ? briefCoverageLines : binaryCoverageLines),
    ),
    exercisedPart(model),
    groupsPart(model),
    recoveryPart(model),
    findingsPart(model),
    drillsPart(model),
    mutantsPart(model),
    marksPart(model),
  ];
}

/** Parts in their order, as long as they fit. */
function fitting(parts: readonly string[]): string {
  const encoder = new TextEncoder();
  const reserved = 200;
  let bytes = reserved;
  const kept: string[] = [];
  for (const part of parts) {
    bytes += encoder.encode(part).length + 2;
    if (bytes > MARKDOWN_BYTES_MAX) break;
    kept.push(part);
  }
  const left = parts.length - kept.length;
  if (left > 0) kept.push(`_${left} further parts are left out: a step summary may have 1 MiB._`);
  return `${kept.join('\n\n')}\n`;
}

function headPart(model: ReportModel): string {
  const { subject, title, made, totals, gate } = model;
  const { runs, passed, failed, inconclusive, unexpected, byReason } = totals;
  const asDeclared =
    unexpected === 0
      ? (shortfallOf(model)?.heading ?? (model.conclusion?.exitCode ? 'Not passed' : 'As expected'))
      : `${unexpected} ${unexpected === 1 ? 'run' : 'runs'} did not end as expected`;
  const tested = testedLines(model);
  const reasons = byReason.map(([reason, count]) => `${count} ${reason}`).join(', ');
  return [
    // A gate's title names its verdict, which may allow runs that ended not as expected.
    gate === null ? `# ${asDeclared}: ${safe(title)}` : `# ${safe(title)}`,
    '',
    ...(tested.length > 0 ? [...tested.map((line) => `- ${escaped(line)}`), ''] : []),
    safe(subject),
    '',
    `${countText(runs, 'run')}: **${passed} passed, ${failed} failed, ${inconclusive} inconclusive**${reasons === '' ? '' : ` (${safe(reasons)})`}` +
      `${gate === null && failed > 0 && unexpected === 0 ? ', and every failure is accepted or expected' : ''}` +
      `${gate === null || unexpected === 0 ? '' : `, ${unexpected} not as expected${gate.verdict === 'passed' ? ' but allowed by the policy' : ''}`}; ` +
      `commit ${code(made.commit)}${made.dirty ? ' with changed files' : ''}, firedrill ${safe(made.firedrill)}, Node ${safe(made.node)}`,
  ].join('\n');
}

function gatePart({ gate }: ReportModel): string {
  if (gate === null) return '';
  const reasons = gate.reasons.map(
    ({ text, replay }) => `- ${safe(text)}${replay === null ? '' : `<br>${code(replay)}`}`,
  );
  return [
    `## Gate: ${gate.verdict}`,
    '',
    ...(gate.closing === undefined ? [] : [safe(gate.closing), '']),
    `policy ${code(gate.policy)} (sha256 ${code(gate.policySha256)})`,
    '',
    ...capped(reasons, 'reasons'),
  ].join('\n');
}

function problemsPart(model: ReportModel): string {
  const problems = problemsOf(model);
  return problems.length === 0 ? '' : ['## Problems', '', ...problems.map((each) => `- ${escaped(each)}`)].join('\n');
}

function nightsPart(model: ReportModel): string {
  if (model.nights === undefined) return '';
  const { title, outlook, failures, nights, terms } = nightWords(model.nights);
  const tableOf = ({ heads, rows }: WordTable, name: string): string =>
    rows.length === 0
      ? ''
      : table(
          `### ${name}`,
          heads,
          rows.map((cells) => row(cells.map(escaped))),
        );
  const latest = tableOf({ ...nights, rows: nights.rows.slice(-NIGHTS_MAX) }, 'The latest nights');
  const failed = tableOf(failures, 'Their failures') || 'No run of these nights has failed.';
  return [`## ${title}`, `**${escaped(outlook)}**`, failed, latest, escaped(terms)].join('\n\n');
}

function linesPart(title: string, lines: readonly string[] | undefined): string {
  return lines === undefined ? '' : `## ${title}\n\n${lines.map((line) => `- ${safe(line)}`).join('\n')}`;
}

function exercisedPart({ exercised, firstRunErrors }: ReportModel): string {
  const [heading, ...errors] = errorLines(firstRunErrors);
  // An indented line is a detail of the one before it.
  const item = (line: string): string => `${line.startsWith(' ') ? '  ' : ''}- ${safe(line.trim())}`;
  const items = (lines: readonly string[]): string => lines.map(item).join('\n');
  const parts = [items(exercised?.lines ?? []), heading ?? '', items(errors.map((line) => line.trim()))].filter(
    (part) => part !== '',
  );
  return parts.length === 0 ? '' : ['## What was exercised', ...parts].join('\n\n');
}

function stepsPart([first, ...others]: readonly ReportSignature[], model: ReportModel): string {
  const document = documentOf(first!, model);
  if (document.explanation === undefined) return '';
  const { id, run, symptom, facts } = document;
  const title = `## Failure ${safe(id)} (${safe(run)})`;
  const also = others.map((other) => alsoPart(documentOf(other, model), other.count));
  return [title, [symptom, ...facts].map(escaped).join(' '), ...failureParts(document), ...also].join('\n\n');
}

function alsoPart({ id, symptom }: FailureDocument, count: number): string {
  return `Also as ${safe(id)} (seen in ${countText(count, 'run')}): ${safe(symptom)}`;
}

/** The steps of the terminal's block, with their details folded below them. Where there is only that form, it is open. */
function failureParts({ steps, faults = [], logs, objects, explanation }: FailureDocument): string[] {
  const whole = explanation === undefined ? [] : explanationParts(explanation);
  if (explanation?.brief === undefined) return whole;
  const items = steps.map(stepItem);
  const folded = [
    '<details><summary>The steps in detail, and notes</summary>',
    safe(explanation.headline),
    ...whole,
    '</details>',
  ];
  const drawn = logs ? ['The logs of the nodes:', verbatim(logsAroundLines(logs))] : [];
  if (objects) drawn.push('The history of the objects:', verbatim(objects));
  if (faults.length > 0) drawn.push(FAULTS_TITLE, faults.map((fault) => `- ${safe(fault)}`).join('\n'));
  return [items.join('\n'), ...drawn, folded.join('\n\n')];
}

function stepItem({ atUs, actor, text, source, mark, isWhole }: BriefStep, index: number): string {
  const tail = `${source === undefined ? '' : ` ${code(source)}`}${mark ? ` **${safe(mark)}**` : ''}`;
  return `${index + 1}. ${secondsText(atUs)} **${safe(actor)}**: ${isWhole ? escaped(text) : safe(text)}${tail}`;
}

/** An indented block shows its text as it is, whatever signs the data has. */
function verbatim(lines: readonly string[]): string {
  return `    ${plainText(lines.join('\n')).replaceAll('\n', '\n    ')}`;
}

function explanationParts({ comparison, steps, notes }: Explanation): string[] {
  const compared = comparison === undefined ? [] : [verbatim(comparisonLines(comparison))];
  const items = steps.map((step, index) =>
    [stepItem(step, index), ...linesBelow(step).map(code), ...(step.jump ? [`**${safe(step.jump)}**`] : [])].join(
      '<br>',
    ),
  );
  return [...compared, items.join('\n'), ...notes.map(withCode)];
}

/** Notes have commands between backticks. */
const withCode = (note: string): string => safe(note).replace(/\\`(.+?)\\`/g, '<code>$1</code>');

/** An entry has one row. Each of its failures keeps its signature and its commands, because it is accepted by itself. */
function signaturesPart(entries: readonly (readonly ReportSignature[])[]): string {
  if (entries.length === 0) return '';
  const rows = entries.map((entry) => {
    const { unexpected, note } = entry[0]!;
    const symptoms = entry.map(
      ({ signature, meaning, detail }) =>
        `${code(signature)}<br>${safe(detail?.explanation ? headlineOf(detail.explanation) : meaning)}`,
    );
    return row([
      entry.map(({ count }) => count).join(' + '),
      unexpected ? `**unexpected** ${safe(note)}`.trim() : safe(note) || 'expected',
      symptoms.join('<br>Also as '),
      entry.map(({ derived, seeds }) => safe(derived ?? String(seeds[0] ?? ''))).join('<br>'),
      entry
        .flatMap(({ replay, shrink }) => [replay, shrink].flatMap((line) => (line === null ? [] : [code(line)])))
        .join('<br>'),
    ]);
  });
  return table('## Failures by signature', ['failures', '', 'signature', 'first run', 'commands'], rows);
}

function groupsPart({ groups }: ReportModel): string {
  const worst = [...groups].sort((one, other) => other.unexpected - one.unexpected);
  const rows = worst.map((group: ReportGroup) =>
    row([
      safe(groupWords(group)),
      `${group.seedFrom}..${group.seedTo}`,
      String(group.passed),
      `${group.failed}${group.declared === '' ? '' : ` (expected: ${safe(group.declared)})`}`,
      String(group.inconclusive),
      group.unexpected === 0 ? '0' : `**${group.unexpected}**`,
      group.replay === '' ? '' : code(group.replay),
    ]),
  );
  const head = [
    'scenario',
    'seeds',
    'passed',
    'failed',
    'inconclusive',
    'unexpected',
    'command that repeats the worst run',
  ];
  return table('## Scenarios', head, rows);
}

function recoveryPart({ scenarios }: ReportModel): string {
  const rows = scenarios
    .filter(({ recovery }) => recovery.count > 0)
    .map(({ page, recovery: { targetUs, medianUs, p95Us, maxUs, overTarget, count, without } }: ReportScenario) =>
      row([
        safe(scenarioName(page.id)),
        targetUs > 0 ? durationText(targetUs) : '-',
        durationText(medianUs),
        durationText(p95Us),
        durationText(maxUs),
        `${overTarget} of ${count}`,
        String(without),
      ]),
    );
  if (rows.length === 0) return '';
  return table(
    '## From alert to recovery',
    ['scenario', 'target', 'median', 'p95', 'max', 'over target', 'without'],
    rows,
  );
}

function findingsPart({ runbookFindings }: ReportModel): string {
  if (runbookFindings.length === 0) return '';
  const rows = runbookFindings.map(({ scenario, title, source, property, meaning, runs, failed, ...found }) => {
    const kind = found.class === undefined ? '-' : safe(`${found.class}. ${found.shown ?? ''}`);
    const standing = found.standing === undefined ? '-' : safe(`${found.standing}. ${found.judged ?? ''}`);
    const what = `${safe(property)}: ${safe(meaning)}`;
    return row([safe(scenario), safe(title), safe(source), what, `${failed} of ${runs}`, kind, standing]);
  });
  const heads = ['scenario', 'procedure', 'where', 'what fails', 'failed', 'class', 'standing'];
  return table('## Followed as written', heads, rows);
}

function drillsPart({ drills = [] }: ReportModel): string {
  const rows = drills.flatMap(({ scenario, steps }) =>
    steps.map(({ id, role, dangerousWhen }) => row([safe(scenario), safe(id), safe(role), safe(dangerousWhen)])),
  );
  return rows.length === 0 ? '' : table('## Drills', ['scenario', 'step', 'finding', 'dangerous when'], rows);
}

function mutantsPart({ mutants, gate }: ReportModel): string {
  if (mutants.length === 0) return '';
  const rows = mutants.map(({ id, property, status, medianSeeds, runs, killed }) =>
    row([
      code(id),
      safe(property),
      killed ? safe(status) : `**${safe(status)}**`,
      medianSeeds < 0 ? '-' : String(medianSeeds),
      String(runs),
    ]),
  );
  return table(
    gate ? '## Canaries' : '## Mutants',
    [gate ? 'canary' : 'mutant', 'must fail', 'status', 'median seeds', 'runs'],
    rows,
  );
}

function marksPart({ marks }: ReportModel): string {
  const rows = marks.filter(({ rare }) => rare).map(({ mark, runs }) => row([code(mark), String(runs)]));
  return rows.length === 0 ? '' : table('## Rare coverage points', ['coverage point', 'runs'], rows);
}

function table(title: string, head: readonly string[], rows: readonly string[]): string {
  return [title, '', row(head), `|${head.map(() => '---').join('|')}|`, ...capped(rows, 'rows', true)].join('\n');
}

function capped(rows: readonly string[], what: string, isTable = false): string[] {
  if (rows.length <= ROWS_MAX) return [...rows];
  const left = `${rows.length - ROWS_MAX} more ${what} are left out`;
  return [...rows.slice(0, ROWS_MAX), isTable ? `\n_${left}_` : `- _${left}_`];
}

function row(cells: readonly string[]): string {
  return `| ${cells.map((cell) => cell.replaceAll('|', '&#124;')).join(' | ')} |`;
}

/** The signs that can begin markup where they are. An underscore inside a word, or the # of #1, cannot. */
const MARKUP = [
  /[\\`[~]/,
  /(?<! )\*|\*(?! )/,
  /(?<![\p{L}\p{N}]_*)_|_(?!_*[\p{L}\p{N}])/u,
  /(?<=^| )#(?=#*( |$))/,
  /^(>|[-+](?= |[-+ ]*$))/,
  /(?<=^\d+)[.)](?= |$)/,
];
const ANY_MARKUP = new RegExp(MARKUP.map(({ source }) => source).join('|'), 'gu');

/** Text that stays text: no markup, no HTML, no mention, one line. Without a bracket, parentheses make no link. */
function escaped(value: string): string {
  return plainText(value.replace(/\s+/g, ' ').trim())
    .replace(ANY_MARKUP, '\\$&')
    .replace(/&(?=#?\w+;)/g, '&amp;')
    .replace(/<(?! )/g, '&lt;')
    .replace(/(?<!\w)@(?=\w)|^\|/g, (sign) => `&#${sign.charCodeAt(0)};`);
}

function safe(value: string): string {
  return escaped(clipped(value));
}

/** Text in the font of code: as an HTML element, because a table cell cannot escape a bar inside backticks. */
function code(value: string): string {
  return `<code>${safe(value)}</code>`;
}

function clipped(value: string): string {
  return beginningText(plainText(value.replace(/\s+/g, ' ').trim()), CELL_CHARACTERS_MAX);
}
