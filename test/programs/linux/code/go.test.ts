import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { defineSystem, replay } from '../../../../src/library/node.ts';
import { binaryAt } from '../../../../src/programs/linux/symbols/binaries.ts';
import { instructionsOf } from '../../../../src/programs/linux/symbols/decoding.ts';
import { sweep } from '../../../support/sweep.ts';
import { compiled, IDLE, needs } from '../kit.ts';
import { explanationOf, FIXTURES, lineOf } from './kit.ts';

const root = compiled({});
// Go compiles its whole runtime again for the second of these.
const MODES = sweep(['exe'], ['exe', 'pie']);

if (needs('go'))
  beforeAll(() => {
    const options = { cwd: join(FIXTURES, 'go'), env: { ...process.env, CGO_ENABLED: '0' } };
    for (const mode of MODES)
      execFileSync(
        'go',
        ['build', `-buildmode=${mode}`, '-ldflags=-s -w', '-o', join(root, mode), 'ledger.go'],
        options,
      );
  }, 900_000);

it.each(MODES)('a stripped %s has a failpoint in an inlined function', async (mode) => {
  const strikes = [{ fault: 'process.crash', host: 'db', atMs: 0, call: '(*Log).advance', nth: 3 }] as const;
  const system = defineSystem({
    root,
    services: { db: { command: [`./${mode}`] } },
    faults: [],
    durationMs: 500,
    strikes,
  });
  expect((await replay(system, 1)).logs('db').slice(0, 3)).toEqual(['entry 1', 'entry 2', 'entry 1']);
});

it.each(MODES)('a hang of a stripped %s shows its goroutines', async (mode) => {
  const clients = { user: { command: [`./${mode}`, 'deadlock'] } };
  const text = await explanationOf(
    defineSystem({ root, services: { idle: IDLE }, clients, faults: [], timeoutMs: 1_000 }),
  );
  expect(text).toContain(`2 wait for a lock in main.cross (go/ledger.go:${lineOf('go/ledger.go', '// deadlock')})`);
});

it('the own packages are the default, and a pattern adds others', () => {
  const packagesOf = (patterns?: string[]) =>
    new Set(
      binaryAt(join(root, 'exe'))!
        .map(patterns)
        .functions.map((each) => each.package),
    );
  expect(packagesOf()).toEqual(new Set(['main']));
  expect(packagesOf(['os', 'tim*'])).toEqual(new Set(['main', 'os', 'time']));
});

it('a jump into the middle of a line, as to a defer after an inlined lock, meets a breakpoint', () => {
  const binary = binaryAt(join(root, 'exe'))!;
  const { addresses, entries, functions } = binary.map(undefined);
  const routine = binary.routineAt(entries[functions.findIndex(({ name }) => name === 'main.cross')]![0]!)!;
  const targets: number[] = [];
  instructionsOf(binary.elf, routine, (each) => targets.push(Number(each.nearBranchTarget)) > 0);
  const inner = targets.filter((target) => target > routine.from && target < routine.to);
  expect(inner.length).toBeGreaterThan(1);
  expect([...addresses]).toEqual(expect.arrayContaining(inner));
});

it('every breakpoint is at the beginning of an instruction, even where the table does not fit the code', () => {
  const { offset, size } = binaryAt(join(root, 'exe'))!.elf.sections.get('.text')!;
  const twoByteNop = Buffer.of(0x66, 0x90);
  writeFileSync(join(root, 'unfit'), readFileSync(join(root, 'exe')).fill(twoByteNop, offset, offset + size));
  const binary = binaryAt(join(root, 'unfit'))!;
  const { addresses, placeAt, entries } = binary.map(['main', 'sync', 'os']);
  const all = [...addresses.filter((_, row) => placeAt[row]! >= 0), ...entries.flat()];
  expect(all.length).toBeGreaterThan(300);
  expect(all.filter((address) => address % 2 !== 0)).toEqual([]);
});

it.each([8, 32, 64])('damage at byte %i of the table of functions is reported', (at) => {
  const from = binaryAt(join(root, 'exe'))!.elf.sections.get('.gopclntab')!.offset + at;
  writeFileSync(join(root, `damaged${at}`), readFileSync(join(root, 'exe')).fill(0x7f, from, from + 4));
  expect(() => binaryAt(join(root, `damaged${at}`))!.map(undefined)).toThrow('is damaged or truncated');
});

it('a table of functions in an unknown layout is named as such', () => {
  const { offset } = binaryAt(join(root, 'exe'))!.elf.sections.get('.gopclntab')!;
  writeFileSync(join(root, 'future'), readFileSync(join(root, 'exe')).fill(1, offset, offset + 1));
  expect(binaryAt(join(root, 'future'))!.map(undefined).lack).toContain('unknown release of Go');
});
