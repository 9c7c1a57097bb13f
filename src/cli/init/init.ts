import { createInterface } from 'node:readline/promises';
import { initialise } from '../../commands/init/initialise.ts';
import type { InitReport } from '../../commands/init/report.ts';
import { EXIT } from '../../plan/exit-codes.ts';
import { UserError } from '../../plan/user-error.ts';
import { JOURNEY } from '../../system/project/names.ts';
import type { Ask, InitOptions } from '../../system/project/options.ts';
import type { CommandOutput } from '../terminal/output.ts';

/** Writes what a project needs for firedrill, runs one seed without faults, and says what is still missing. */
export async function init(
  options: InitOptions,
  out: CommandOutput,
  ask: Ask = askerFor(options, out),
): Promise<number> {
  const report = await initialise(options, ask, (line) => options.json || out.stderr(`${line}\n`));
  out.stdout(options.json ? `${JSON.stringify({ version: 1, ...report }, null, 2)}\n` : reportText(report));
  return report.firstRun === 'passed' ? EXIT.expected : EXIT.inconclusive;
}

function askerFor({ yes, json }: InitOptions, out: CommandOutput): Ask {
  return async (question) => {
    if (yes || json || !out.terminal || !process.stdin.isTTY) return '';
    const lines = createInterface({ input: process.stdin, output: process.stderr });
    try {
      return (await lines.question(`${question} `)).trim();
    } catch {
      throw new UserError(
        'init was ended before it had written anything',
        'run it again; --help lists a flag for each answer',
      );
    } finally {
      lines.close();
    }
  };
}

const section = (title: string, texts: readonly string[]): string[] =>
  texts.length === 0 ? [] : ['', title, ...texts.map((text) => `  - ${text.replaceAll('\n', '\n    ')}`)];

function nextStep({ firstRun, next }: InitReport): string {
  if (firstRun === 'passed') return `Next: ${next}. It writes to reports/, which git should ignore.`;
  if (firstRun === 'no write')
    return `Next: ${next}\nOr complete a request that writes in ${JOURNEY}, and run init again.`;
  return `When that is done, run ${next} again. It keeps every file that you have edited.`;
}

function reportText(report: InitReport): string {
  const { found, written, kept, changes, routes, firstRun, writes, missing, notes } = report;
  const played = routes.filter(({ inJourney }) => inJourney).length;
  const text = [
    ...Object.entries(found).map(([name, text]) => `${name.padEnd(9)} ${text}`),
    ...(routes.length === 0 ? [] : [`journey   ${played} of ${routes.length} routes`]),
    '',
    ...written.map((path) => `wrote     ${path}`),
    ...kept.map((path) => `kept      ${path}, which was there already`),
    ...section('The boots have shown this:', changes),
    '',
    `The run without faults: ${firstRun}.`,
    ...(writes.length === 0 ? [] : [`These routes changed data: ${writes.join(', ')}.`]),
    ...section('Still missing:', missing),
    ...section('Good to know:', notes),
    '',
    nextStep(report),
    '',
  ].join('\n');
  // What the service has printed or answered must not steer the terminal.
  return text.replace(/[^\P{Cc}\n]/gu, ' ');
}
