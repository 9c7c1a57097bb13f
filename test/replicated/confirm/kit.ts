/** Real runs of the small store in test/fixtures/confirm, from schedules that are written by hand. */
import { type ChildProcess, execFileSync, type SpawnOptions, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, cpSync, existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { beforeEach, onTestFinished } from 'vitest';
import { writeReproduction } from '../../../src/replicated/confirm/folder/write.ts';
import type { Schedule, Step } from '../../../src/replicated/confirm/schedule.ts';
import { builtOnce } from '../../support/built-once.ts';
import { MissingProgram, needsPrograms } from '../../support/programs.ts';
import { scratch } from '../../support/scratch.ts';

export const FIXTURE = join(import.meta.dirname, '../../fixtures/confirm');
export const IS_ROOT = process.geteuid?.() === 0;
const NOBODY = { uid: 65_534, gid: 65_534 };

const succeeds = (command: string, args: string[], options: SpawnOptions = {}): boolean =>
  spawnSync(command, args, options).status === 0;

/** No installation gives a right, so this skips in CI too. */
function skip(reason: string): never {
  throw new MissingProgram(reason);
}

export function needsNamespaces(): void {
  needsPrograms('cc', 'ip', 'unshare');
  beforeEach(() => {
    const words = ['--net', '--pid', '--fork', '--mount-proc', ...(IS_ROOT ? [] : ['--map-root-user']), 'true'];
    if (process.arch !== 'x64' || !succeeds('unshare', words))
      skip('this machine does not allow the namespaces of real runs');
  });
}

export function needExt4(): void {
  if (!IS_ROOT || !existsSync('/dev/loop-control') || !existsSync('/usr/sbin/mkfs.ext4'))
    skip('a real ext4 needs root, a loop device and mkfs.ext4');
}

/** The options that start a process without root. */
export function withoutRoot(): SpawnOptions {
  if (!IS_ROOT) return {};
  const words = ['--map-root-user', '--net', '--pid', '--fork', '--mount-proc', process.execPath, '--version'];
  return succeeds('unshare', words, NOBODY)
    ? NOBODY
    : skip('another user can have no namespaces here, or cannot run this Node');
}

export const add = (id: number, atUs: number, node = 'n1'): Step[] => [
  { atUs, do: 'send', id, client: 'workload-1', node, input: { op: 'add', value: `v${100 + id}` }, isAnswered: true },
  { atUs: atUs + 10_000, do: 'answer', id },
];

export const powerLoss = (atUs: number, more: Partial<Step & { do: 'stop' }> = {}): Step[] => [
  { atUs, do: 'stop', node: 'n1', unsynced: [], loss: { keeps: 'names', files: ['values'] }, ...more },
  { atUs, do: 'power-on', node: 'n1' },
  { atUs, do: 'start', node: 'n1' },
];

export const hostOf = (name: string, number: number, ...entries: string[]): Schedule['hosts'][number] => ({
  name,
  address: `10.0.0.${number}`,
  programs: entries.map((entry) => ({ root: '.', entry: `/app/${entry}` })),
});

/** Each reproduction compiles the same sandbox, so its `cc` copies the first one. command.test.ts has the real compiler. */
function lendSandbox(project: string): void {
  const folder = join(project, 'repeat/lent');
  mkdirSync(folder);
  builtOnce('the sandbox', join(folder, 'sandbox'), (output) =>
    execFileSync('cc', ['-O1', '-o', output, ...globSync(join(project, 'repeat/parts/*.c'))]),
  );
  writeFileSync(join(folder, 'cc'), `#!/bin/sh\nexec cp ${folder}/sandbox "$3"\n`, { mode: 0o755 });
}

/** A project without firedrill, with a reproduction in its folder `repeat`. Any user may read it. */
export async function projectWith(changes: Partial<Schedule>, files: Record<string, string> = {}): Promise<string> {
  const project = scratch(files);
  cpSync(FIXTURE, project, { recursive: true, force: false });
  chmodSync(project, 0o755);
  mkdirSync(join(project, 'temporary'));
  chmodSync(join(project, 'temporary'), 0o777);
  const schedule: Schedule = {
    system: 'one-set',
    config: 'firedrill.config.mjs',
    seed: 1,
    settings: {},
    expected: { property: 'INV-WORKLOAD', site: 'lost write' },
    hosts: [hostOf('n1', 1, 'server.mjs'), hostOf('workload-1', 2, 'adapter.mjs')],
    written: ['/app'],
    hidden: ['/app/temporary'],
    boot: 'awaited',
    steps: add(1, 0),
    notPlayed: [],
    ...changes,
  };
  await writeReproduction(join(project, 'repeat'), schedule, {});
  lendSandbox(project);
  return project;
}

export interface Started {
  readonly child: ChildProcess;
  readonly ended: Promise<{ readonly code: number | null; readonly out: string; readonly err: string }>;
}

export function repeat(
  project: string,
  args: string[],
  { env, ...options }: SpawnOptions = {},
  node = process.execPath,
): Started {
  const words = ['repeat/run.mjs', '--project', '.', '--runs', '1', '--controls', '1', ...args];
  const variables = {
    PATH: `${project}/repeat/lent:${process.env['PATH']}`,
    TMPDIR: join(project, 'temporary'),
    ...env,
  };
  const child = spawn(node, words, { cwd: project, env: variables, ...options });
  onTestFinished(() => void child.kill('SIGKILL'));
  const all = Promise.all([once(child, 'close'), text(child.stdout!), text(child.stderr!)]);
  return { child, ended: all.then(([[code], out, err]) => ({ code, out, err })) };
}

export const logOf = (project: string, run = 'run-1'): string =>
  readFileSync(globSync(join(project, `temporary/*/${run}.log`))[0]!, 'utf8');
