import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, realpathSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it, vi } from 'vitest';
import { runSeed, systemOf } from '../../../../src/commands/explore/seeds.ts';
import { defineSystem } from '../../../../src/library/node.ts';
import { binaryAt } from '../../../../src/programs/linux/symbols/binaries.ts';
import { compileOnce } from '../../../../src/programs/toolchain/compile.ts';
import { compiled } from '../kit.ts';

const root = compiled({
  optimised: ['-g', '-O2', 'voter.c'],
  'with-rbp': ['-g', '-O0', 'voter.c'],
  'debug-frame': ['-g', '-gz', '-O2', '-fno-asynchronous-unwind-tables', 'voter.c'],
});

afterEach(() => void vi.unstubAllEnvs());

/** The rows that readelf prints for functions, in the form of `ruleAt`. */
function rulesOfReadelf(path: string): [address: number, rule: object | undefined][] {
  const options = { encoding: 'utf8', maxBuffer: 1 << 28 } as const;
  const table = execFileSync('readelf', ['--debug-dump=frames-interp,no-follow-links', path], options);
  return [...table.matchAll(/ FDE .*\.\.(\w+)\n((?:.+\n)+)/g)].flatMap(([, to, text]) => {
    const [heads = [], ...lines] = text!
      .trim()
      .split('\n')
      .map((line) => line.trim().split(/ +(?![ (])/));
    const rows = lines.filter(([at], index) => at! < to! && at !== lines[index + 1]?.[0]);
    return rows.map((row): [number, object | undefined] => {
      const [, register, offset] = /^(rsp|rbp)\+(\d+)$/.exec(row[1]!) ?? [];
      const savedRbp = Number(/^c(-\d+)$/.exec(row[heads.indexOf('rbp')] ?? '')?.[1] ?? 0);
      const isPlain = register !== undefined && row[heads.indexOf('ra')] === 'c-8';
      return [Number(`0x${row[0]}`), isPlain ? { register, offset: Number(offset), savedRbp } : undefined];
    });
  });
}

it.each(['optimised', 'with-rbp', 'debug-frame', 'libc'])(
  'the frames of %s are those of readelf, without it',
  (name) => {
    const libc = (): string => execFileSync('cc', ['-print-file-name=libc.so.6'], { encoding: 'utf8' }).trim();
    const path = realpathSync(name === 'libc' ? libc() : join(root, name));
    const expected = rulesOfReadelf(path);
    vi.stubEnv('FIREDRILL_BINUTILS', root);
    const binary = binaryAt(path)!;
    expect(expected.length).toBeGreaterThan(10);
    expect(expected.map(([address]) => [address, binary.ruleAt(address)])).toEqual(expected);
  },
);

it.each([
  ['missing', '', /readelf is needed.*install GNU binutils/s],
  ['broken', 'exit 1', /readelf .* failed.*install GNU binutils/s],
  ['silent', 'exit 0', /readelf .* failed: it printed nothing/s],
])('a %s readelf stops a run that needs it, and leaves nothing in a cache', async (name, script, message) => {
  const tools = join(root, `${name}-tools`);
  mkdirSync(tools);
  if (script !== '') writeFileSync(join(tools, 'readelf'), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  copyFileSync(join(root, 'optimised'), join(root, name));
  const services = { n1: { command: [`./${name}`, '127.0.0.1', 'thread'] } };
  const run = async () => {
    const system = await systemOf(
      defineSystem({ root, services, faults: ['thread.sleep', 'process.pause'], durationMs: 100 }),
    );
    await runSeed(system, 1, false);
    return system.binaries!()[0]!.sleepPlaces!();
  };
  vi.stubEnv('FIREDRILL_BINUTILS', tools);
  await expect(run()).rejects.toThrow(message);
  vi.unstubAllEnvs();
  expect((await run()).lack).toBeUndefined();
});

it('C is compiled, and lines are read, with an empty PATH and an empty cache', () => {
  vi.stubEnv('PATH', '');
  vi.stubEnv('FIREDRILL_CACHE', join(root, 'cache'));
  const library = compileOnce([new URL('../../../fixtures/linux/c/checksum.c', import.meta.url)], root);
  expect(binaryAt(library)!.hasSymbols).toBe(true);
  expect(binaryAt(join(root, 'optimised'))!.map().lack).toBe('');
});

it('an interpreter is recognised under any name', () => {
  copyFileSync(realpathSync('/bin/sh'), join(root, 'server'));
  const launchers = [process.execPath, join(root, 'server'), join(root, 'optimised')];
  expect(launchers.map((path) => binaryAt(path)!.launcher)).toEqual(['interpreter', 'interpreter', undefined]);
});

it("`packages` adds to the user's code, and alone chooses the code of a library of the system", () => {
  const namesIn = (isOfSystem: boolean): string[] =>
    binaryAt(join(root, 'with-rbp'))!
      .map(['take_step'], isOfSystem)
      .functions.map(({ name }) => name);
  expect(namesIn(false)).toEqual(expect.arrayContaining(['main', 'take_step']));
  expect(namesIn(true)).toEqual(['take_step']);
});
