import { existsSync } from 'node:fs';
import { text as readStream } from 'node:stream/consumers';
import { readText } from '../../input/text.ts';
import { lineOf } from '../../operator/judge-step.ts';
import type { RunPlan, Variant } from '../../plan/plan.ts';
import { UserError } from '../../plan/user-error.ts';
import { healthyPlan, type Visit, visit } from '../../scenarios/rehearsal/visit.ts';
import { FIRST_SYSTEM_ID, systemOf } from '../../systems/registry.ts';
import type { Engine } from '../engine.ts';
import { DEFAULT_SEED, isScenarioPath, type Seeds, selectEntries } from '../scenarios/select.ts';
import type { CommandOutput } from '../terminal/output.ts';
import { News } from './news.ts';
import { Prompt, type Streams } from './prompt.ts';

export interface ShellOptions {
  /** Where it stands alone it may be the file. */
  readonly scenario: string | null;
  readonly file: string | null;
  readonly command: string | null;
  readonly on: string | null;
  readonly before: string | null;
  readonly variant: Variant;
  readonly seed: Seeds;
  readonly timeoutUs: number;
  readonly json: boolean;
}

/** Runs a script, or a prompt, on a host of a simulated cluster; answers its exit code. */
export async function shell(
  given: ShellOptions,
  out: CommandOutput,
  engine: Engine,
  streams: Streams,
): Promise<number> {
  const options = namesScriptOnly(given) ? { ...given, scenario: null, file: given.scenario } : given;
  const plan = await planOf(options, engine);
  const script = await scriptOf(options, streams);
  const hosts = systemOf(plan.system).hosts(plan);
  const names = hosts.filter(({ role }) => role !== 'client').map(({ name }) => name);
  const visited = visit(plan, options.before);
  const wanted = options.on ?? hosts.find(({ role }) => role === 'operator')?.name ?? '';
  const host = visited.shells.reach.resolveHost(wanted);
  if (host === null) throw new UserError(`there is no host ${wanted}`, `use one of ${names.join(', ')}`);
  return script === null
    ? new Prompt(visited, host, names, out, streams).run()
    : runScript(visited, script, host, options, out);
}

function namesScriptOnly({ scenario, file, command }: ShellOptions): boolean {
  if (scenario === null || file !== null || command !== null || isScenarioPath(scenario)) return false;
  return /[./]/.test(scenario) || existsSync(scenario);
}

/** null: a prompt. */
async function scriptOf({ command, file, json }: ShellOptions, { stdin }: Streams): Promise<string | null> {
  if (command !== null) return command;
  if (file !== null) return readText(file, 'script');
  if (stdin.isTTY !== true) return readStream(stdin);
  if (json) throw new UserError('--json needs a script', 'name a file, or use -c TEXT');
  return null;
}

async function planOf({ scenario, variant, seed }: ShellOptions, engine: Engine): Promise<RunPlan> {
  const number = seed.kind === 'range' ? seed.from : DEFAULT_SEED;
  if (scenario === null) return healthyPlan(FIRST_SYSTEM_ID, number);
  const source = await engine.source();
  const [entry] = selectEntries({ scenarios: [scenario], system: null }, source.list());
  if (entry?.variants.includes(variant) !== true) {
    throw new UserError(
      `${scenario} has no variant ${variant}`,
      '`firedrill list` shows the scenarios and their variants',
    );
  }
  return source.plan(entry.id, variant, number);
}

function runScript(
  { engine, shells }: Visit,
  script: string,
  host: string,
  options: ShellOptions,
  out: CommandOutput,
): number {
  const news = new News(engine, out);
  const startedUs = engine.world.nowUs;
  const printed = { stdout: '', stderr: '' };
  const result = shells.run(script, host, options.timeoutUs, (text, descriptor) => {
    const stream = descriptor === 1 ? 'stdout' : 'stderr';
    if (options.json) printed[stream] += text;
    else out[stream](text);
  });
  const [wrong] = result?.complaints ?? [];
  if (wrong !== undefined)
    out.stderr(`firedrill: a step would fail in line ${lineOf(script, wrong)} (${wrong.kind}): ${wrong.command}\n`);
  if (result?.timedOut === true) out.stderr('firedrill: the script was cut off; --timeout gives it longer\n');
  news.tell();
  const code = result?.code ?? news.exhausted();
  const virtualUs = engine.world.nowUs - startedUs;
  if (options.json) out.stdout(`${JSON.stringify({ ...printed, code, virtualUs }, null, 2)}\n`, 'document');
  return code;
}
