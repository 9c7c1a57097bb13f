/** Gives the workload of one run its model, and says how that is started. */

import { extname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Attempt, WorkloadInput } from '../../engine/histories/workloads/attempt.ts';
import { checkerOf, type WorkloadKind } from '../../engine/histories/workloads/kinds.ts';
import { UserError } from '../../plan/user-error.ts';
import { HOME } from '../../programs/kernel/calls.ts';
import { isWithin } from '../../programs/node/loading/mounts.ts';
import type { AnyProgram } from '../../system/definition/programs.ts';
import { locate, usualVariables } from '../../system/programs/locate.ts';
import type { Steps } from '../workloads/script.ts';
import { Checker } from './check.ts';
import { Connection, ModelError } from './connection.ts';
import type { Model } from './model.ts';

/** This file is TypeScript until firedrill is built. */
const MODULE = fileURLToPath(new URL(`./module${extname(import.meta.url)}`, import.meta.url));

/** The words before a command that run it through read-only.c, or why this machine has none. */
export type Confiner = { readonly words: readonly string[] } | { readonly obstacle: string };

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

export function connect(model: Model, { adapter, root, entry, filled }: Placed, confiner: Confiner): void {
  const real = (path: string): string => (isWithin(path, HOME) ? join(root, relative(HOME, path)) : path);
  const [name, ...args] = filled([...(adapter.command ?? []), ...(adapter.args ?? [])]);
  const executable = adapter.command && real(locate(name!, root, adapter).path);
  // Python would otherwise give its sets another order in each process, and leave files in the project.
  const ofPython = { PYTHONHASHSEED: '0', PYTHONDONTWRITEBYTECODE: '1' };
  const env = { ...usualVariables(executable ? [executable] : []), ...ofPython, ...filled(adapter.env ?? {}) };
  const program = executable
    ? { command: [...wordsOf(confiner), executable, ...args.map(real)] }
    : {
        command: [...confinedNode(confiner), MODULE, real(entry!), import.meta.resolve('firedrill/probes')],
        answersOn: 3 as const,
      };
  model.connection = new Connection({ root, env, ...program });
}

function wordsOf(confiner: Confiner): readonly string[] {
  if ('words' in confiner) return confiner.words;
  throw new UserError(
    `the model of the workload \`own\` cannot be kept from changing files on this machine: ${confiner.obstacle}`,
    'use a Linux that allows seccomp filters, with a C compiler and a TMPDIR that is not mounted with noexec',
  );
}

/** Node programs need neither Linux nor a compiler. Node's own permissions also deny children, workers and addons. */
function confinedNode(confiner: Confiner): string[] {
  if ('words' in confiner) return [...confiner.words, process.execPath];
  return [process.execPath, '--permission', '--allow-fs-read=*', '--no-experimental-sqlite'];
}

export const MODEL_REMEDY =
  'docs/reference/own-workload.md says what each function of the adapter gets and returns; before its first operation, an adapter must not write a file or open a socket';

/** Resumes a client's steps. If they need an answer that the model fails to give, `reject` is told, and nothing is returned. */
export function nextOf(
  steps: Steps,
  last: Attempt | undefined,
  reject: (problem: string) => void,
): WorkloadInput | number | undefined {
  try {
    return (last === undefined ? steps.next() : steps.next(last)).value ?? undefined;
  } catch (error) {
    if (!(error instanceof ModelError)) throw error;
    reject(error.message);
    return undefined;
  }
}
