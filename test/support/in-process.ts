/** Runs a command without new processes, each of which would load and warm up the simulator for seconds. */
import { randomUUID } from 'node:crypto';
import { registerHooks } from 'node:module';
import { setImmediate } from 'node:timers/promises';
import { vi } from 'vitest';
import { setActiveConfig } from '../../src/campaign/active-config.ts';
import { collectFor } from '../../src/campaign/code-coverage/reached.ts';
import { needSystem } from '../../src/campaign/config.ts';
import { judge, Worker } from '../../src/campaign/workers/worker-process.ts';
import { answer, explainWith, type RunPlanFunction } from '../../src/campaign/workers/worker-protocol.ts';
import { dispatch } from '../../src/cli/dispatch.ts';
import { printable } from '../../src/cli/terminal/output.ts';
import { explainingRun } from '../../src/commands/runner/explaining-run.ts';
import { addedSystems, register } from '../../src/engine/systems/known.ts';
import { runPlan } from '../../src/scenarios/run.ts';
import { listen } from '../cli/kit.ts';
import type { Ended } from './firedrill.ts';
import { passRealmsOn } from './warm-realms.ts';

type Undo = () => unknown;

const ROOT = new URL('../../', import.meta.url).href;

const asSent = <Message>(message: Message): Message => JSON.parse(JSON.stringify(message));

/** The requests are answered by the code of a worker, one after the other. */
function replaceWorkers(): Undo {
  const runner: RunPlanFunction = (plan, options) => needSystem(plan.system).then(() => runPlan(plan, options));
  let turn: Promise<unknown> = Promise.resolve();
  explainWith(explainingRun);
  const spy = vi.spyOn(Worker.prototype, 'run').mockImplementation((request, plan) => {
    const tried = turn.then(async () => {
      // The command's timers get their turn between two runs.
      await setImmediate();
      const answered = await answer(Promise.resolve(runner), asSent(request));
      collectFor(undefined);
      return judge(asSent(answered), plan);
    });
    turn = tried;
    return tried;
  });
  // A run that the command has given up must not outlast it.
  return () => turn.finally(() => spy.mockRestore());
}

/** Node evaluates a module once for each URL, but each command must see the present config and prepare its own system. */
function reloadProjectFiles(): Undo {
  const query = `?command=${randomUUID()}`;
  const hooks = registerHooks({
    resolve(specifier, context, next) {
      const found = next(specifier, context);
      const isOfProject = found.url.startsWith('file:') && !found.url.startsWith(ROOT);
      return isOfProject && !/\/node_modules\/|\?/.test(found.url) ? { ...found, url: found.url + query } : found;
    },
  });
  return () => hooks.deregister();
}

function enter(cwd: string): Undo {
  const [folder, variables, systems] = [process.cwd(), { ...process.env }, addedSystems()];
  process.chdir(cwd);
  return () => {
    process.chdir(folder);
    for (const name of Object.keys(process.env)) if (!(name in variables)) delete process.env[name];
    Object.assign(process.env, variables);
    setActiveConfig(undefined);
    register(...systems);
  };
}

/**
 * Like `firedrillIn`, for a test of a verdict or a text. It cannot show what depends on separate processes: signals, lost
 * workers, `fuzz --coverage`, or that a hash, a secret or a file's digest is also known to another process.
 */
export const inProcess = (cwd: string, ...argv: string[]): Promise<Ended> => dispatchIn(cwd, argv, false);

/** The same for somebody who watches a terminal. */
export const onTerminal = (cwd: string, ...argv: string[]): Promise<Ended> => dispatchIn(cwd, argv, true);

async function dispatchIn(cwd: string, argv: string[], terminal: boolean): Promise<Ended> {
  const undos = [passRealmsOn, enter(cwd), reloadProjectFiles(), replaceWorkers()];
  const heard = listen();
  try {
    const code = await dispatch(argv, {
      ...heard,
      columns: 120,
      terminal,
      stdout: (text, kind) => heard.stdout(printable(text, kind === 'painted' ? 'plain' : kind)),
      stderr: (text) => heard.stderr(printable(text)),
    });
    return { code, out: heard.out, err: heard.err };
  } finally {
    for (const undo of undos.toReversed()) await undo();
  }
}
