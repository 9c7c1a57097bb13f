import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { sweep } from '../../support/sweep.ts';
import { drawScripts } from './grammar.ts';
import { run } from './kit.ts';
import { DRAWN, digestOf, digestsOfBash, type Ending, isDebian12 } from './real-bash.ts';

const SLOW_MS = 600_000;
const COUNT = sweep(100, DRAWN.count);

// Elsewhere bash and its tools are other releases, and the recording (scripts/compare/record-shell.mjs) stands in for them.
const isLive = isDebian12();

it(`${COUNT} drawn scripts print and exit as in ${isLive ? "this machine's" : 'the recording of'} bash`, {
  timeout: SLOW_MS,
}, async () => {
  const scripts = await drawScripts(DRAWN.seed, COUNT);
  // bash works while ours does.
  const running = isLive ? digestsOfBash(scripts) : null;
  const ours = scripts.map((script) => {
    const { stdout, code, complaints } = run(script, { fromArgument: false });
    return { stdout, code, complaints };
  });
  const live = await running;
  expect(ours.flatMap(({ complaints }) => complaints)).toEqual([]);
  expect(new Set(ours.map(({ stdout }) => stdout)).size).toBeGreaterThan(COUNT / 2);
  expect(new Set(ours.map(({ code }) => code)).size).toBeGreaterThan(4);
  const recorded = readFileSync(DRAWN.file, 'utf8').split(/\s/);
  for (const digests of [recorded, live ?? recorded])
    expect(scripts.filter((script, at) => digestOf(script, ours[at] as Ending) !== digests[at]).slice(0, 3)).toEqual(
      [],
    );
});
