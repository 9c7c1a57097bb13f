import type { DrillView } from './drill-model.ts';
import { fittedTable, wrappedCell } from './fitted-table.ts';
import { plainText } from './plain-text.ts';

const HEAD = ['step', 'finding', 'runs', 'dangerous when'];
/** Longer lines are hard to read, however wide the terminal is. */
const WIDTH_MAX = 120;

/** A drill as text: a row for each step, then each danger with its counterexample. */
export function drillText({ scenario, title, extent, steps, dangers, lost }: DrillView, columns: number): string {
  const width = Math.min(columns, WIDTH_MAX);
  const wrapped = (text: string, indent = ''): string =>
    wrappedCell(plainText(text), Math.max(20, width - indent.length)).replace(/^/gm, indent);
  const rows = steps.map(({ id, role, runs, dangerousWhen }) => [id, role, String(runs), dangerousWhen || '-']);
  return [
    wrapped(`${scenario}: ${title}`),
    ...(rows.length === 0 ? [] : [fittedTable(HEAD, rows, width)]),
    wrapped(extent),
    ...dangers.flatMap(({ step, text, counterexample, replay }) => [
      '',
      wrapped(`${step}: ${text}`),
      wrapped(counterexample, '  '),
      ...(replay === '' ? [] : [`  ${replay}`]),
    ]),
    ...(lost === '' ? [] : ['', wrapped(lost)]),
    '',
  ].join('\n');
}
