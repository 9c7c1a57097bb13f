/** Gives the workload of one run its model, and says how that is started. */

import { join, relative } from 'node:path';
import type { Attempt, WorkloadInput } from '../../engine/histories/workloads/attempt.ts';
import { checkerOf, type WorkloadKind } from '../../engine/histories/workloads/kinds.ts';
import { maskedOutput } from '../../plan/secrets/quotes.ts';
import { HOME } from '../../programs/kernel/calls.ts';
import { isWithin } from '../../programs/node/loading/mounts.ts';
import type { AnyProgram } from '../../system/definition/programs.ts';
import { locate, usualVariables } from '../../system/programs/locate.ts';
import type { Steps } from '../workloads/script.ts';
import { Checker } from './check.ts';
import { Connection, ModelError } from './connection.ts';
import type { Model } from './model.ts';

export function withChecker<Workload extends WorkloadKind>(workload: Workload): Workload {
  return workload.kind === 'own' ? { ...workload, checker: new Checker(workload.lateMs) } : workload;
}

export function modelOf(workload: WorkloadKind): Model | undefined {
  return (checkerOf(workload) as Checker | undefined)?.model;
}

/** Where the adapter is. `entry` is the path under which the simulation sees a JavaScript adapter. */
interface Placed {
  readonly adapter: AnyProgram;
  readonly root: string;
  readonly entry: string | undefined;
  /** Fills in the settings of the run. */
  filled<Texts extends object>(texts: Texts): Texts;
}

export function connect(model: Model, { adapter, root, entry, filled }: Placed): void {
  const real = (path: string): string => (isWithin(path, HOME) ? join(root, relative(HOME, path)) : path);
  const [name, ...args] = filled([...(adapter.command ?? []), ...(adapter.args ?? [])]);
  const executable = adapter.command && real(locate(name!, root, adapter).path);
  // Python would otherwise give its sets another order in each process, and leave files in the project.
  const ofPython = { PYTHONHASHSEED: '0', PYTHONDONTWRITEBYTECODE: '1' };
  const env = { ...usualVariables(executable ? [executable] : []), ...ofPython, ...filled(adapter.env ?? {}) };
  const program = executable ? { command: [executable, ...args.map(real)] } : { entry: real(entry!) };
  model.connection = new Connection({ root, env, ...program });
}

export const MODEL_REMEDY = 'docs/reference/own-workload.md says what each function of the adapter gets and returns';

/** Resumes a client's steps. If they need an answer that the model fails to give, `reject` is told, and nothing is returned. */
export function nextOf(
  steps: Steps,
  last: Attempt,
  reject: (problem: string) => void,
): WorkloadInput | number | undefined {
  try {
    return steps.next(last).value ?? undefined;
  } catch (error) {
    if (!(error instanceof ModelError)) throw error;
    reject(maskedOutput(error.message));
    return undefined;
  }
}
