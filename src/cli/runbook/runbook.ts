import { existsSync, writeFileSync } from 'node:fs';
import { basename, extname } from 'node:path';
import { addedSystems, systemOf } from '../../cluster/registry/registry.ts';
import type { Engine } from '../../commands/runner/engine.ts';
import { EXIT } from '../../plan/exit-codes.ts';
import { type CodeBlock, codeBlocks, isUnder } from '../../plan/input/markdown.ts';
import { readText } from '../../plan/input/text.ts';
import { orCannotWrite } from '../../plan/input/write-file.ts';
import type { DeploymentPlan, RunPlan } from '../../plan/plan.ts';
import { UserError } from '../../plan/user-error.ts';
import { singleQuoted } from '../../platform/shell/text/quote.ts';
import { findingText, hostNames } from '../../report/findings.ts';
import { weighMissing } from '../../scenarios/runbook/certainty.ts';
import { commandsOf, type RunbookCommand, sqlOf } from '../../scenarios/runbook/commands.ts';
import { givenValue, type Values, variablesNeeded } from '../../scenarios/runbook/placeholders.ts';
import { type Problem, Reader } from '../../scenarios/runbook/reader.ts';
import { visit } from '../../scenarios/running/visit.ts';
import { hostOf, type Place, planOf } from '../shell-place.ts';
import type { CommandOutput } from '../terminal/output.ts';
import { printReport, type Reading, type ReportOptions } from './report.ts';
import { type SkeletonStep, skeleton } from './skeleton.ts';

export interface RunbookOptions extends Place, ReportOptions {
  readonly section: string | null;
  readonly on: string | null;
  readonly values: Values;
  readonly stubs: readonly string[];
  readonly sql: string | null;
  readonly platform: DeploymentPlan['platform'] | null;
  readonly standIns: 'auto' | 'always' | 'never';
  readonly timeoutUs: number;
}

interface Result extends Reading {
  readonly steps: readonly SkeletonStep[];
  /** How many of the commands that worked name a service of the system. */
  readonly namingItsParts: number;
  /** Whether any line does. */
  readonly namesAPart: boolean;
}

const KUBECTL = /\bkubectl /;
const SYSTEMCTL = /\b(?:systemctl|journalctl) (?!.*\b(?:kubelet|containerd)\b)|(?:^|sudo )service \S+ \w/;

/** Runs the shell blocks of a Markdown file on a simulated system, and lists the commands that do not work. */
export async function runbook(options: RunbookOptions, out: CommandOutput, engine: Engine): Promise<number> {
  const { file, write } = options;
  const text = readText(file, 'runbook');
  const blocks = blocksOf(text, options);
  if (write !== null && existsSync(write))
    throw new UserError(`${write} exists already`, 'name a new file with --write');
  const given = await planOf(options, engine);
  const values = new Map([...Object.entries(systemOf(given.system).own?.values ?? {}), ...options.values]);
  const readWith = (withStandIns: boolean): Result =>
    read(onPlatform(given, options, blocks, withStandIns), blocks, { ...options, values }, withStandIns);
  let reading = readWith(options.standIns === 'always');
  if (options.standIns === 'auto' && describesAnotherSystem(text, reading)) reading = readWith(true);
  const { plan } = reading;
  const mention = isMentioned(plan, text) ? 'system' : isBuiltIn(plan) && reading.namesAPart ? 'service' : 'none';
  reading = { ...reading, problems: weighMissing(reading.problems, mention) };
  if (reading.total === 0)
    throw new UserError(`${file} has no shell commands to run`, 'put them in a block that begins with ```sh');
  if (write !== null) writeNew(write, skeleton(basename(write, extname(write)), file, plan, reading.steps));
  printReport(reading, options, out);
  if (reading.problems.some(({ verdict }) => verdict === 'wrong')) return EXIT.unexpected;
  return reading.problems.length + reading.standIns.length > 0 ? EXIT.inconclusive : EXIT.expected;
}

function readerOf(plan: RunPlan, options: RunbookOptions, withStandIns: boolean): Reader {
  const visited = visit(plan, null);
  const host = hostOf(visited, options.on);
  const isOnOperator = host === hostOf(visited, null);
  const [inIncident, mayMove] = [options.scenario !== null, options.on === null];
  return new Reader(visited, { ...options, host, isOnOperator, inIncident, mayMove, withStandIns });
}

function read(plan: RunPlan, blocks: readonly CodeBlock[], options: RunbookOptions, withStandIns: boolean): Result {
  const reader = readerOf(plan, options, withStandIns);
  // No simulated system has both, and a runbook of another system may use both.
  const onSystemd = withStandIns && plan.deployment?.platform === 'kubernetes' ? deployedOn('systemd', plan) : null;
  let second: Reader | undefined;
  const problems: Problem[] = [];
  const steps: SkeletonStep[] = [];
  const skippedBlocks: number[] = [];
  let total = 0;
  for (const [at, block] of blocks.entries()) {
    if (block.headings.join('\n') !== blocks[at - 1]?.headings.join('\n')) reader.beginSection();
    const sql = options.sql === null ? null : sqlOf(block, options.values, options.sql);
    const commands = block.isSkipped
      ? null
      : (sql ?? commandsOf(block, options.values, (name) => reader.isCommand(name)));
    if (commands === null) skippedBlocks.push(block.line);
    if (commands === null || commands.length === 0) continue;
    total += commands.length;
    const apart = commands.filter(({ text }) => onSystemd !== null && SYSTEMCTL.test(text) && !KUBECTL.test(text));
    problems.push(...reader.readBlock(commands.filter((each) => !apart.includes(each))));
    if (onSystemd !== null && apart.length > 0) second ??= readerOf(onSystemd, options, true);
    problems.push(...(second?.readBlock(apart) ?? []));
    steps.push(...stepsOf(block, commands, reader, options));
  }
  const findings = [...new Map(reader.visit.engine.findings.map((each) => [each.property, each])).values()].map(
    (each) => findingText(each, hostNames(plan)),
  );
  return {
    plan,
    namingItsParts: reader.worked.filter((text) => reader.layout.isNamedIn(text)).length,
    namesAPart: blocks.some(({ lines }) => lines.some((line) => reader.layout.isNamedIn(line))),
    total,
    problems: problems.sort((one, other) => one.line - other.line),
    skippedBlocks,
    findings,
    steps,
    moved: reader.moved,
    standIns: [reader, second].flatMap((each) => each?.standIns?.used ?? []),
  };
}

/** A step runs on one host, so a block has a step for each run of commands on the same host. */
function stepsOf(
  block: CodeBlock,
  commands: readonly RunbookCommand[],
  { moved, visit: visited }: Reader,
  options: RunbookOptions,
): SkeletonStep[] {
  const runs: { line: number; on: string | null; texts: string[] }[] = [];
  for (const { line, text, written, unfilled } of commands) {
    const on = options.on ?? moved.find((each) => each.line === line)?.host ?? null;
    if (runs.at(-1)?.on !== on) runs.push({ line: runs.length === 0 ? block.line : line, on, texts: [] });
    runs.at(-1)?.texts.push(unfilled.length > 0 ? written : text);
  }
  return runs.map(({ line, on, texts }) => {
    const script = texts.join('\n');
    const ofLogin = visited.shells.reach.environment?.(hostOf(visited, on)) ?? {};
    return {
      heading: block.headings.at(-1) ?? '',
      line,
      on,
      script: exportsFor(script, options.values, ofLogin) + script,
    };
  });
}

const isBuiltIn = ({ system }: RunPlan): boolean => !addedSystems().some(({ id }) => id === system);

/** A user's system may have a common word for its name. */
const isMentioned = (plan: RunPlan, text: string): boolean =>
  isBuiltIn(plan) && text.toLowerCase().includes(plan.system);

/** Null where the plan or the system does not allow that platform. */
function deployedOn(platform: DeploymentPlan['platform'], plan: RunPlan): RunPlan | null {
  if (plan.scenario !== 'healthy' || !isBuiltIn(plan)) return null;
  const releases = new Array<string>(plan.cluster.replicaCount).fill('v0.3.0');
  const deployed: RunPlan = { ...plan, deployment: { platform, releases, volume: 'claim', joining: -1 } };
  return (systemOf(plan).limits?.(deployed) ?? []).length === 0 ? deployed : null;
}

/** Some built-in systems can be deployed in several ways. A scenario or a config has chosen one already. */
function onPlatform(
  plan: RunPlan,
  { platform }: RunbookOptions,
  blocks: readonly CodeBlock[],
  withStandIns: boolean,
): RunPlan {
  const count = (tool: RegExp): number => blocks.flatMap(({ lines }) => lines.filter((line) => tool.test(line))).length;
  const [kubectl, systemctl] = [count(KUBECTL) + count(/\bkubelet\b/), count(SYSTEMCTL)];
  if (platform === null && kubectl + systemctl === 0) return plan;
  const deployed = deployedOn(
    platform ?? (kubectl >= systemctl || (kubectl > 0 && withStandIns) ? 'kubernetes' : 'systemd'),
    plan,
  );
  if (deployed !== null || platform === null) return deployed ?? plan;
  throw new UserError(
    `${plan.system} cannot be put on ${platform} here`,
    'leave out --platform; a scenario or a config chooses its own',
  );
}

/** One or two names that the system lacks may be slips. More are not, in a runbook that hardly names any of its services. */
function describesAnotherSystem(text: string, { plan, problems, namingItsParts }: Result): boolean {
  const missed = problems.filter(
    ({ kind, message, lacked }) => (kind === 'unknown-resource' && !/column/.test(message)) || lacked !== undefined,
  );
  // A placeholder without a value keeps its command from showing which names are missing.
  const hidden = missed.length < 2 ? [] : problems.filter(({ kind }) => kind === 'placeholder');
  return missed.length + hidden.length / 3 > 2 + 5 * namingItsParts && !isMentioned(plan, text);
}

function blocksOf(text: string, { file, section }: RunbookOptions): CodeBlock[] {
  const all = codeBlocks(text);
  const blocks = all.filter((block) => section === null || isUnder(block, section));
  if (blocks.length > 0 || all.length === 0) return blocks;
  const headings = [...new Set(all.flatMap((block) => block.headings))];
  throw new UserError(
    `${file} has no code under a heading "${section}"`,
    headings.length === 0 ? 'leave out --section' : `use one of: ${headings.join('; ')}`,
  );
}

/** Each step of a scenario is a fresh login, so it has to set the given variables itself. */
function exportsFor(script: string, values: Values, ofLogin: Readonly<Record<string, string>>): string {
  const pairs = variablesNeeded(script)
    .map((name) => [name, givenValue(values, name)] as const)
    .filter(([name, value]) => ofLogin[name] !== value);
  return pairs.map(([name, value]) => (value === undefined ? '' : `export ${name}=${singleQuoted(value)}\n`)).join('');
}

function writeNew(path: string, text: string): void {
  orCannotWrite(path, 'name a new file in a folder that exists', () => writeFileSync(path, text, { flag: 'wx' }));
}
