import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { defineSystem, replay } from '../../../../src/library/node.ts';
import { binaryAt } from '../../../../src/programs/linux/symbols/binaries.ts';
import { compiled, needs } from '../kit.ts';
import { FIXTURES } from './kit.ts';

const root = compiled({});
const LEVELS = ['O0', 'O2'];

if (needs('c++'))
  beforeAll(() => {
    for (const level of LEVELS)
      execFileSync('c++', ['-g', `-${level}`, '-o', join(root, level), join(FIXTURES, 'c/journal.cc')]);
  });

it.each(LEVELS)('at -%s, each own function has one name, and none is from a system header', (level) => {
  const { functions } = binaryAt(join(root, level))!.map(undefined);
  expect(functions.map(({ name }) => name).sort()).toEqual(['main', 'store::Journal<int>::append', 'store::announce']);
});

it('damaged debug information is reported, and the symbols are used', () => {
  const { offset, size } = binaryAt(join(root, 'O2'))!.elf.sections.get('.debug_info')!;
  writeFileSync(join(root, 'damaged'), readFileSync(join(root, 'O2')).fill(0x7f, offset + 200, offset + size));
  const { lack, functions } = binaryAt(join(root, 'damaged'))!.map(undefined);
  expect(lack).toContain('debug information that is damaged');
  expect(functions).toHaveLength(3);
});

it.each(['store::announce', 'Journal::append'])('a crash comes at the third call of %s', async (call) => {
  const strikes = [{ fault: 'process.crash', host: 'db', atMs: 0, call, nth: 3 }] as const;
  const system = defineSystem({ root, services: { db: { command: ['./O2'] } }, faults: [], durationMs: 500, strikes });
  expect((await replay(system, 1)).logs('db').slice(0, 3)).toEqual(['entry 1', 'entry 2', 'entry 1']);
});
