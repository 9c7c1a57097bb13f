import { existsSync, writeFileSync } from 'node:fs';
import { basename, extname } from 'node:path';
import { type CodeBlock, codeBlocks, isUnder } from '../../input/markdown.ts';
import { readText } from '../../input/text.ts';
import { systemReason, UserError } from '../../plan/user-error.ts';
import { findingText, hostNames } from '../../report/findings.ts';
import { plainText } from '../../report/plain-text.ts';
import { visit } from '../../scenarios/rehearsal/visit.ts';
import { singleQuoted } from '../../shell/text/quote.ts';
import type { Engine } from '../engine.ts';
import { EXIT } from '../exit-codes.ts';
import { hostOf, type Place, planOf } from '../shell/place.ts';
import type { CommandOutput } from '../terminal/output.ts';
import { commandsOf } from './commands.ts';
import type { Verdict } from './judge.ts';
import { givenValue, type Values, variablesNeeded } from './placeholders.ts';
import { type Problem, Reader } from './reader.ts';
import { type SkeletonStep, skeleton } from './skeleton.ts';

export interface RunbookOptions extends Place {
  readonly file: string;
  readonly section: string | null;
  readonly on: string | null;
  readonly values: Values;
  readonly stubs: readonly string[];
  readonly timeoutUs: number;
  readonly write: string | null;
  readonly github: boolean;
  readonly json: boolean;
}

const WORDS: Readonly<Record<Verdict, string>> = {
  wrong: 'the runbook is wrong',
  'not-modelled': 'firedrill does not model this',
  'not-checked': 'not checked',
};

/** Runs the shell blocks of a Markdown file on a simulated system, and lists the commands that do not work. */
export async function runbook(options: RunbookOptions, out: CommandOutput, engine: Engine): Promise<number> {
  const { file, write } = options;
  const blocks = blocksOf(options);
  if (write !== null && existsSync(write))
    throw new UserError(`${write} exists already`, 'name a new file with --write');
  const plan = await planOf(options, engine);
  const visited = visit(plan, null);
  const host = hostOf(visited, options.on);
  const isOnOperator = host === hostOf(visited, null);
  const reader = new Reader(visited, { ...options, host, isOnOperator, inIncident: options.scenario !== null });
  const problems: Problem[] = [];
  const steps: SkeletonStep[] = [];
  const skippedBlocks: number[] = [];
  let total = 0;
  for (const [at, block] of blocks.entries()) {
    if (block.headings.join('\n') !== blocks[at - 1]?.headings.join('\n')) reader.beginSection();
    const commands = block.isSkipped ? null : commandsOf(block, options.values, (name) => reader.isCommand(name));
    if (commands === null) skippedBlocks.push(block.line);
    if (commands === null || commands.length === 0) continue;
    total += commands.length;
    problems.push(...reader.readBlock(commands));
    const script = commands.map(({ text, written, unfilled }) => (unfilled.length > 0 ? written : text)).join('\n');
    steps.push({
      heading: block.headings.at(-1) ?? '',
      line: block.line,
      script: exportsFor(script, options) + script,
    });
  }
  if (total === 0)
    throw new UserError(`${file} has no shell commands to run`, 'put them in a block that begins with ```sh');
  if (write !== null) writeNew(write, skeleton(basename(write, extname(write)), file, plan, options.on, steps));

  const count = (wanted: Verdict): number => problems.filter(({ verdict }) => verdict === wanted).length;
  const [wrong, notModelled, notChecked] = [count('wrong'), count('not-modelled'), count('not-checked')];
  const counts = { commands: total, worked: total - problems.length, wrong, notModelled, notChecked };
  const findings = [...new Map(visited.engine.findings.map((each) => [each.property, each])).values()].map((each) =>
    findingText(each, hostNames(plan)),
  );
  if (options.json) {
    const about = { runbook: 1, file, system: plan.system, scenario: options.scenario, seed: plan.seed };
    out.stdout(`${JSON.stringify({ ...about, counts, problems, skippedBlocks, findings }, null, 2)}\n`, 'document');
  } else {
    for (const problem of problems) {
      out.stdout(`${file}:${problem.line}: ${WORDS[problem.verdict]}: ${problem.message}\n`);
      if (options.github) out.stdout(annotation(file, problem), 'document');
    }
    for (const finding of findings) out.stdout(`A check of the system failed meanwhile: ${finding}\n`);
    out.stdout(
      `${counts.worked} of ${total} commands worked on ${plan.system}: ${wrong} wrong, ${notModelled} not modelled, ${notChecked} not checked.\n`,
    );
    if (skippedBlocks.length > 0)
      out.stdout(`Blocks that are skipped or are not shell, by line: ${skippedBlocks.join(', ')}.\n`);
    if (write !== null) out.stdout(`Wrote ${write}. Add its fault and its mark, then run it.\n`);
  }
  if (wrong > 0) return EXIT.unexpected;
  return problems.length > 0 ? EXIT.inconclusive : EXIT.expected;
}

function blocksOf({ file, section }: RunbookOptions): CodeBlock[] {
  const all = codeBlocks(readText(file, 'runbook'));
  const blocks = all.filter((block) => section === null || isUnder(block, section));
  if (blocks.length > 0 || all.length === 0) return blocks;
  const headings = [...new Set(all.flatMap((block) => block.headings))];
  throw new UserError(
    `${file} has no code under a heading "${section}"`,
    headings.length === 0 ? 'leave out --section' : `use one of: ${headings.join('; ')}`,
  );
}

/** Each step of a scenario is a fresh login, so it has to set the given variables itself. */
function exportsFor(script: string, { values }: RunbookOptions): string {
  const pairs = variablesNeeded(script).map((name) => [name, givenValue(values, name)]);
  return pairs.map(([name, value]) => (value === undefined ? '' : `export ${name}=${singleQuoted(value)}\n`)).join('');
}

function writeNew(path: string, text: string): void {
  try {
    writeFileSync(path, text, { flag: 'wx' });
  } catch (error) {
    throw new UserError(`cannot write ${path}: ${systemReason(error)}`, 'name a new file in a folder that exists');
  }
}

/** A workflow command of GitHub Actions. Only the runbook's own mistakes are errors. */
function annotation(file: string, { line, verdict, message }: Problem): string {
  const data = (text: string): string => plainText(text).replace(/[%\r\n]/g, encodeURIComponent);
  const place = `file=${data(file).replace(/[:,]/g, encodeURIComponent)},line=${line}`;
  return `::${verdict === 'wrong' ? 'error' : 'notice'} ${place},title=${WORDS[verdict]}::${data(message)}\n`;
}
