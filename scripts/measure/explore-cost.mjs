// Measures what `explore` costs in this checkout and in another one, in turns. Both must be built. Times are CPU seconds of
// all processes, with the real servers. Linux only.
//
//   node scripts/measure/explore-cost.mjs OTHER CONFIG [--seeds 100] [--turns 1]
//     Preparing the system, the seeds in a CPU second, and the peak of memory. Preparing is cached from the second turn on.
//   node scripts/measure/explore-cost.mjs OTHER CONFIG --find [--starts 5] [--shrink RUNS]
//     The time until the first failure from the seeds 1, 1001 and so on, with its median, and the time to shrink the first
//     within so many runs.
//
// In CONFIG, 'firedrill/node' is the checkout that is measured. In its place may stand a test.mjs that calls
// judge(import.meta, PACKAGE, EXPECTED, define) of a judge.mjs. Its system then gets the package that is installed as `buggy`.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { registerHooks } from 'node:module';
import { join, resolve } from 'node:path';
import { text as readAll } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { cpuSeconds } from './cpu-seconds.mjs';

/** The speed of a shared machine changes within seconds, so the two sides take turns this often. */
const SLICE_MS = 250;

const [text, flag] = [{ type: 'string' }, { type: 'boolean' }];
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { seeds: text, turns: text, starts: text, find: flag, shrink: text, child: flag },
});
const [other, config] = positionals.map((path) => resolve(path));

const JUDGE = `import { defineSystem } from 'firedrill/node';
  export function judge(meta, name, expected, define) {
    const definition = define((path) => new URL(path, meta.url), '', 'buggy');
    const substitutes = { [name]: new URL(meta.resolve('buggy')), ...definition.substitutes };
    globalThis.judged = defineSystem({ ...definition, substitutes });
  }`;

async function measure(root) {
  const library = pathToFileURL(join(root, 'dist/library/node.js')).href;
  const urlOf = (name) =>
    name === 'firedrill/node'
      ? library
      : name.endsWith('/judge.mjs') && `data:text/javascript,${encodeURIComponent(JUDGE)}`;
  registerHooks({ resolve: (name, context, next) => next(urlOf(name) || name, context) });
  const { explore } = await import(library);
  const system = (await import(pathToFileURL(config))).default ?? globalThis.judged;
  await system[Symbol.for('firedrill.prepare')]();
  const prepare = cpuSeconds();
  const timed = async (options) => {
    const before = cpuSeconds();
    const ended = await explore(system, { shrinkRuns: 0, reports: false, corpus: false, ...options }).catch((error) => {
      if (error.name !== 'RunFailure') throw error;
      return error;
    });
    return { ended, seconds: cpuSeconds() - before };
  };
  if (!values.find) {
    const seeds = Number(values.seeds ?? 100);
    const { ended, seconds } = await timed({ seeds });
    if (ended instanceof Error) throw ended;
    return {
      prepare,
      seeds,
      seconds,
      seedsPerSecond: seeds / seconds,
      episodesPerSecond: ended.episodes / seconds,
      peakMb: process.resourceUsage().maxRSS / 1024,
    };
  }
  const finds = [];
  for (let start = 0; start < Number(values.starts ?? 5); start++) {
    const { ended, seconds } = await timed({ firstSeed: 1 + 1_000 * start, seeds: 1_000 });
    finds.push({ seed: ended.seed, failure: ended.failure, seconds });
  }
  const median = finds.map(({ seconds }) => seconds).sort((one, two) => one - two)[finds.length >> 1];
  // Older versions have no limit of time for shrinking, and refuse the option.
  const again = { firstSeed: finds[0].seed, seeds: 1, shrinkRuns: Number(values.shrink), shrinkMs: 1e9 };
  const shrunk = values.shrink && (await timed(again));
  const faults = /Shrunk from.*/.exec(shrunk?.ended.message)?.[0];
  return { prepare, finds, median, shrink: shrunk?.seconds, faults };
}

/** Those with which the command `explore` of that checkout runs. */
async function flagsOf(root) {
  const { workerFlags } = await import(join(root, 'dist/campaign/workers/worker-flags.js'));
  return workerFlags();
}

if (values.child) {
  const rounded = (_, value) => (typeof value === 'number' ? Number(value.toFixed(2)) : value);
  console.log(JSON.stringify(await measure(other), rounded));
  process.exit(0);
}
const here = resolve(import.meta.dirname, '../..');
const given = Object.entries(values).flatMap(([name, value]) =>
  value === true ? [`--${name}`] : [`--${name}`, value],
);

/** It begins stopped, and in a group of its own. Its servers only work while it waits for them. */
async function side(root) {
  const args = [...(await flagsOf(root)), import.meta.filename, root, config, '--child', ...given];
  const child = spawn(process.execPath, args, { detached: true, stdio: ['ignore', 'pipe', 'pipe'] });
  const signal = (name) => {
    if (child.exitCode === null && child.signalCode === null) process.kill(-child.pid, name);
  };
  signal('SIGSTOP');
  process.on('exit', () => signal('SIGKILL'));
  const each = { signal, isOver: false };
  each.ended = Promise.all([readAll(child.stdout), readAll(child.stderr), once(child, 'exit')]).then(
    ([out, errors, [code]]) => {
      console.log(root === here ? 'here ' : 'other', code === 0 ? out.trim().split('\n').at(-1) : errors);
      each.isOver = true;
      if (code !== 0) process.exitCode = 1;
    },
  );
  return each;
}

for (const name of ['SIGINT', 'SIGTERM']) process.on(name, () => process.exit(1));
for (let turn = 0; turn < Number(values.turns ?? 1); turn++) {
  const sides = await Promise.all([...new Set([other, here])].map(side));
  while (sides.some(({ isOver }) => !isOver))
    for (const { signal, ended } of sides) {
      signal('SIGCONT');
      await Promise.race([ended, sleep(SLICE_MS)]);
      signal('SIGSTOP');
    }
}
