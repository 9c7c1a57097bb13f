import { existsSync } from 'node:fs';
import { text as readStream } from 'node:stream/consumers';
import type { Engine } from '../../commands/runner/engine.ts';
import { readText } from '../../plan/input/text.ts';
import { maskedData } from '../../plan/secrets/masking.ts';
import { UserError } from '../../plan/user-error.ts';
import { lineOf } from '../../scenarios/operator/judge-step.ts';
import { type Visit, visit } from '../../scenarios/running/visit.ts';
import { isScenarioPath } from '../../scenarios/selection/select.ts';
import { hostOf, loginHosts, type Place, planOf } from '../shell-place.ts';
import type { CommandOutput } from '../terminal/output.ts';
import { News } from './news.ts';
import { Prompt, type Streams } from './prompt.ts';

export interface ShellOptions extends Place {
  /** Where it stands alone it may be the file. */
  readonly scenario: string | null;
  readonly file: string | null;
  readonly command: string | null;
  readonly on: string | null;
  readonly before: string | null;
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
  const visited = visit(plan, options.before);
  const host = hostOf(visited, options.on);
  return script === null
    ? new Prompt(visited, host, loginHosts(visited), out, streams).run()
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
  if (options.json) out.stdout(`${JSON.stringify({ ...maskedData(printed), code, virtualUs }, null, 2)}\n`, 'document');
  return code;
}
