import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { program } from '../programs/node/programs.ts';

/** In a process of its own, because the watchdog can only stop the main thread, and the heap must be small. */
it('a runaway program ends its run with seed, host and line, and the process goes on', () => {
  const entry = program(
    `const kept = [], ways = {
      loop() { try { for (;;); } finally { for (;;); } },
      async promises() { for (;;) await null; },
      ticks() { process.nextTick(ways.ticks); },
      heap() { for (;;) kept.push(new Array(100_000).fill(1.5)); },
      none() {},
    };
    setTimeout(ways[process.env.HOW], 500);`,
    'wild.mjs',
  );
  const test =
    program(`import { defineSystem, explore } from '${new URL('../../src/library/node.ts', import.meta.url)}';
    for (const HOW of ['loop', 'promises', 'ticks', 'heap', 'none']) {
      process.env.FIREDRILL_TURN_SECONDS = /heap|none/.test(HOW) ? '' : 1;
      const system = defineSystem({ services: { s: { entry: ${JSON.stringify(entry)}, env: { HOW } } } });
      console.log(await explore(system, { seeds: 1 }).then(({ passed }) => passed, ({ problem }) => problem));
      // The test's own rejections must still be heard after a turn was cut short.
      await new Promise((heard) => process.once('unhandledRejection', heard) && Promise.reject(new Error('own')));
    }`);
  const { stdout } = spawnSync(process.execPath, ['--max-old-space-size=500', test], {
    encoding: 'utf8',
    timeout: 240_000,
  });
  const endless = 'the program has not returned to the event loop after 1 s of processor time (host s, seed 0)';
  expect(stdout.trim().split('\n')).toEqual([
    `wild.mjs:2: ${endless}`,
    `wild.mjs:3: ${endless}`,
    `wild.mjs:4: ${endless}`,
    expect.stringMatching(/^wild.mjs:5: the program keeps allocating memory.*\(host s, seed 0\)$/),
    '1',
  ]);
}, 240_000);
