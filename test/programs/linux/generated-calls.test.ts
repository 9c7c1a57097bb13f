import { execFileSync } from 'node:child_process';
import { chmodSync, copyFileSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { defineSystem, replay } from '../../../src/library/node.ts';
import { scratch } from '../../support/scratch.ts';
import { BEGINNING, type Call, F, lineOf, O, sequencesOf } from './file-calls.ts';
import { compiled, IDLE } from './kit.ts';

const programs = compiled({ interpreter: ['interpreter.c'] });
const SEEDS = Array.from({ length: process.env['FIREDRILL_SWEEPS'] === 'whole' ? 24 : 2 }, (_, index) => index + 1);
const SEQUENCES = 40;
const GIVEN = { given: 0o644, key: 0o600, 'conf/given': 0o755 };

/** Each sequence has a folder with files of the project. */
function projectOf(sequences: readonly Call[][]): string {
  const root = scratch();
  for (const index of sequences.keys()) {
    const at = (name: string): string => join(root, `s${index}`, name);
    mkdirSync(at('conf'), { recursive: true });
    for (const name of Object.keys(GIVEN)) writeFileSync(at(name), `the file ${name}`);
    for (const [name, mode] of Object.entries({ ...GIVEN, '.': 0o755, conf: 0o700 })) chmodSync(at(name), mode);
    symlinkSync('conf/given', at('linked'));
  }
  const lines = sequences.flatMap((calls, index) => [`b s${index}`, ...calls.map(lineOf)]);
  writeFileSync(join(root, 'calls'), `${lines.join('\n')}\n`);
  copyFileSync(join(programs, 'interpreter'), join(root, 'interpreter'));
  return root;
}

function isAlike([, name, , , flags]: Call, real: string, simulated: string): boolean {
  // Releases of Linux differ in which of two errors they find first when a file is renamed to "its folder/".
  if (name === 'renameat2' && `${real} ${simulated}` === 'ENOTEMPTY ENOTDIR') return true;
  // O_TMPFILE is unsupported, with the error of a file system that lacks it.
  const isTemporary = name === 'openat' && (Number(flags) & O.TMPFILE) === O.TMPFILE;
  return real === simulated || (isTemporary && simulated === 'EOPNOTSUPP' && real !== 'EINVAL');
}

/** Only the first of each sequence, because the later ones may follow from it. */
function differencesOf(sequences: readonly Call[][], real: string[], simulated: readonly string[]): string[] {
  return sequences.flatMap((calls, index) => {
    const first = index * (calls.length + 1) + 1;
    const at = calls.findIndex((call, step) => !isAlike(call, real[first + step]!, simulated[first + step]!));
    if (at < 0) return [];
    const words = calls[at]!.slice(1).join(' ');
    return [`${words}: ${real[first + at]} on Linux, ${simulated[first + at]} here (line ${first + at + 1} of calls)`];
  });
}

async function expectResultsOfLinux(middles: readonly Call[][]) {
  const sequences = middles.map((calls) => [...BEGINNING, ...calls]);
  const root = projectOf(sequences);
  const clients = { test: { command: ['./interpreter'] } };
  const run = await replay(
    defineSystem({ root, services: { idle: IDLE }, clients, faults: [], finalRestart: false, timeoutMs: 600_000 }),
    1,
  );
  // The simulation has left the project as it was, and the real run now changes it.
  const real = execFileSync(join(root, 'interpreter'), { cwd: root, encoding: 'utf8' }).trimEnd().split('\n');
  expect(real).toHaveLength(sequences.flat().length + sequences.length);
  expect(differencesOf(sequences, real, run.logs('test'))).toEqual([]);
  expect(run.unsupported).toEqual([]);
}

it.each(SEEDS)('generated file calls have the results of this Linux (seed %i)', async (seed) => {
  await expectResultsOfLinux(await sequencesOf(SEQUENCES, seed));
});

it('a copy within one descriptor and a change of O_NOATIME have the results of this Linux', async () => {
  await expectResultsOfLinux([
    [
      ['r', 'sendfile', '$0', '$0', 0, 8],
      ['r', 'lseek', '$0', 0, 1],
    ],
    [
      ['r', 'fcntl', '$0', F.SETFL, O.NOATIME],
      ['r', 'fcntl', '$0', F.GETFL, 0],
      ['r', 'fcntl', '$0', F.SETFL, 0],
      ['r', 'fcntl', '$0', F.GETFL, 0],
    ],
  ]);
});
