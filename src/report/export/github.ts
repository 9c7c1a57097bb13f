import { countText } from '../../plan/count-text.ts';
import { runTitle } from '../../plan/run-name.ts';
import { explanationLines } from '../explanation.ts';
import type { ReportModel, ReportRun } from '../model.ts';
import { plainText, withoutOrders } from '../plain-text.ts';
import { rankOf } from '../report-sums.ts';
import { objectionsOf, shortfallOf } from '../shortfall.ts';

/** GitHub shows at most ten annotations of a step. */
const ANNOTATIONS_MAX = 10;

interface Annotation {
  readonly level: 'error' | 'warning';
  readonly title: string;
  readonly message: string;
}

/** Workflow commands for GitHub Actions: at most ten annotations, worst first. Empty when nothing is to be said. */
export function githubReport(model: ReportModel): string {
  const all = [
    ...shortfallAnnotations(model),
    ...gateAnnotations(model),
    ...signatureAnnotations(model),
    ...runAnnotations(model),
  ];
  const shown = all.length <= ANNOTATIONS_MAX ? all : all.slice(0, ANNOTATIONS_MAX - 1);
  const left = all.length - shown.length;
  const rest: Annotation[] =
    left === 0
      ? []
      : [{ level: all[shown.length]!.level, title: `and ${left} more`, message: 'see the report for the rest' }];
  return [...shown, ...rest].map(commandLine).join('');
}

function shortfallAnnotations(model: ReportModel): Annotation[] {
  const title = `campaign: ${shortfallOf(model)?.heading ?? 'Not passed'}`;
  return objectionsOf(model).map((message) => ({ level: 'error', title, message }));
}

function gateAnnotations({ gate }: ReportModel): Annotation[] {
  return (gate?.reasons ?? []).map(({ rule, text, replay }) => ({
    level: 'error',
    title: `gate: ${rule}`,
    message: [text, ...(replay === null ? [] : [replay])].join('\n'),
  }));
}

function signatureAnnotations({ signatures }: ReportModel): Annotation[] {
  return signatures
    .filter(({ unexpected, property }) => unexpected && property !== '')
    .map(({ signature, meaning, count, scenarios, seeds, derived, replay, shrink, detail, note }) => ({
      level: 'error',
      title: signature,
      message: [
        ...(detail?.explanation === undefined ? [] : [...explanationLines(detail.explanation), '']),
        `${countText(count, 'failure')} in ${scenarios.join(', ')}, first ${derived ?? `seed ${seeds[0] ?? '?'}`}: ${meaning}`,
        ...(note === '' ? [] : [`triage: ${note}`]),
        ...(replay === null ? [] : [`replay: ${replay}`]),
        ...(shrink === null ? [] : [`shrink: ${shrink}`]),
      ].join('\n'),
    }));
}

/** What no failed signature tells: lost runs, passes that had to fail, and inconclusive ones together. */
function runAnnotations({ runs, totals }: ReportModel): Annotation[] {
  const odd = runs.filter((run) => rankOf(run) === 1 || rankOf(run) === 2).map(oddAnnotation);
  const vague = runs.filter((run) => rankOf(run) === 3 && !run.expected);
  if (vague.length === 0) return odd;
  const reasons = totals.byReason.map(([reason, count]) => `${count} ${reason}`).join(', ');
  const [first] = vague;
  return [
    ...odd,
    {
      level: 'warning',
      title: 'inconclusive runs',
      message: `these runs prove nothing: ${reasons}\nfirst: ${first!.replay || runTitle(first!)}`,
    },
  ];
}

function oddAnnotation({
  scenario,
  variant,
  seed,
  derived,
  verdict,
  reason,
  explanation,
  replay,
}: ReportRun): Annotation {
  const message = verdict === 'passed' ? 'passed, although it is expected to fail' : explanation;
  return {
    level: 'error',
    title: `${runTitle({ scenario, variant, seed, derived })}: ${reason === '' ? verdict : reason}`,
    message: [message, ...(replay === '' ? [] : [replay])].join('\n'),
  };
}

/** docs.github.com, "Workflow commands for GitHub Actions": data and properties are percent-encoded. */
function commandLine({ level, title, message }: Annotation): string {
  return `::${level} title=${property(title)}::${data(message)}\n`;
}

function data(value: string): string {
  return withoutOrders(plainText(value)).replaceAll('%', '%25').replaceAll('\n', '%0A');
}

function property(value: string): string {
  return data(value).replaceAll(':', '%3A').replaceAll(',', '%2C');
}
