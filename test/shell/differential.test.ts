import { readFileSync } from 'node:fs';
import { beforeAll, describe, expect, it } from 'vitest';
import { drawScripts } from './grammar.ts';
import { type Ran, run } from './kit.ts';
import { DRAWN, digestOf, isDebian12, runInBash } from './real-bash.ts';

const SLOW_MS = 600_000;

describe(`${DRAWN.count} scripts drawn from a grammar of runbooks`, () => {
  const scripts = drawScripts(DRAWN.seed, DRAWN.count);
  let ours: Ran[] = [];
  beforeAll(() => {
    ours = scripts.map((script) => run(script, { fromArgument: false }));
  }, SLOW_MS);

  it('are all offered, and end in many ways', () => {
    expect(ours.flatMap(({ complaints }) => complaints)).toEqual([]);
    expect(new Set(ours.map(({ stdout }) => stdout)).size).toBeGreaterThan(DRAWN.count / 2);
    expect(new Set(ours.map(({ code }) => code)).size).toBeGreaterThan(4);
  });

  it('print and exit as was recorded of bash (scripts/record-shell.mjs)', () => {
    const recorded = readFileSync(DRAWN.file, 'utf8').split(/\s/);
    expect(scripts.filter((script, at) => digestOf(script, ours[at] as Ran) !== recorded[at]).slice(0, 3)).toEqual([]);
  });

  // skipped: elsewhere bash and its tools are other releases, and the recording stands in for them
  it.skipIf(!isDebian12())('print and exit as in the bash of this machine', { timeout: SLOW_MS }, () => {
    for (const [at, ending] of runInBash(scripts).entries()) expect(ours[at], scripts[at]).toMatchObject(ending);
  });
});
