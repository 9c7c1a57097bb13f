import { execFileSync } from 'node:child_process';
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { folder } from './programs/node/programs.ts';
import { firedrillIn } from './support/firedrill.ts';
import { program } from './support/programs.ts';
import { REPETITION, sweep } from './support/sweep.ts';
import { userProject } from './support/user-project.ts';

const README = join(import.meta.dirname, '../README.md');
const GUIDE = join(import.meta.dirname, '../docs/guides/explaining-failures.md');

// Times and values depend on the compiler, but the source line and the arrow do not.
it('a guide shows the cause that the command prints', { ...REPETITION, timeout: 900_000 }, () => {
  const cwd = userProject({}, 'go-store');
  execFileSync(program('go'), ['build', '-buildvcs=false', '-o', 'bin/', './cmd/...'], { cwd });
  vi.stubEnv('ACK', 'early');
  onTestFinished(() => void vi.unstubAllEnvs());
  const { code, out, err } = firedrillIn(cwd, ...'run torn-writes --seed 1'.split(' '));
  expect(code, err).toBe(1);
  for (const place of readFileSync(GUIDE, 'utf8').match(/\w+\.go:\d+|<- .*/g)!) expect(out).toContain(place);
});

// Other commands need a server, and the test of their example runs them.
const ON_THE_MODEL = /^```console\n\$ (npx firedrill (?:run|fuzz|gate) (?!.*--config).*)\n([\s\S]*?)^```/gm;
const SHOWN = [...readFileSync(README, 'utf8').matchAll(ON_THE_MODEL)].map(
  ([, typed, shown]) => [typed!, shown!] as const,
);

// The campaign and the gate take a minute.
const SINGLE_RUNS = SHOWN.filter(([typed]) => typed.startsWith('npx firedrill run '));

it.each(sweep(SINGLE_RUNS, SHOWN))('%s prints what the README shows', { timeout: 300_000 }, (typed, shown) => {
  const cwd = folder();
  cpSync(join(import.meta.dirname, '../examples/ci'), join(cwd, 'examples/ci'), { recursive: true });
  const ended = typed.split(' && ').map((line) => firedrillIn(cwd, ...line.split(' ').slice(2)));
  for (const { code, err } of ended) expect(code, err).toBe(0);
  for (const part of shown.split(/^\.\.\.\n/m)) expect(ended.at(-1)!.out).toContain(part);
});

/** Runs the README's first command with this bug in a copy of the example. It must fail, and print what the README shows. */
function failureWith(bug: string): { readonly cwd: string; readonly out: string } {
  const cwd = userProject();
  cpSync(join(import.meta.dirname, '../examples/log'), join(cwd, 'examples/log'), { recursive: true });
  vi.stubEnv('BUG', bug);
  onTestFinished(() => void vi.unstubAllEnvs());
  const block = new RegExp(`^\\$ BUG=${bug} npx firedrill (.*)\\n([^\`$]*)`, 'm');
  const [, typed, shown] = block.exec(readFileSync(README, 'utf8'))!;
  const { code, out, err } = firedrillIn(cwd, ...typed!.split(' '));
  expect(code, err).toBe(1);
  for (const part of shown!.split(/^\.\.\.\n/m)) expect(out).toContain(part);
  return { cwd, out };
}

it("the README's first failure prints what it shows, and needs a fault", { ...REPETITION, timeout: 600_000 }, () => {
  const { cwd } = failureWith('early-ack');
  const { code, err } = firedrillIn(cwd, 'boot', '--quiet', '--config', 'examples/log/firedrill.config.mjs');
  expect(code, err).toBe(0);
});

it('the failure that the README confirms is a lost write', { ...REPETITION, timeout: 600_000 }, () => {
  expect(failureWith('no-fsync').out).toContain('An acknowledged write was lost');
});
