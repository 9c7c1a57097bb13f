// Measures a store on a small service, in a checkout that needs no build. Linux only. Exits with 1 if a line is missed.
//
//   node scripts/measure/stores.mjs STORE... [--root CHECKOUT] [--only races,seeds,hashes,cost] [--seeds 300] [--hashes 200] [--serial]
//
//   races   The journey alone shows a lost update and a half-done request, and neither in the corrected service.
//   seeds   The corrected service passes so many seeds. A seed in which no fault takes effect is replaced by a further one.
//   hashes  A second process gets the same hashes in the opposite order. It runs beside the first and a busy loop, or
//           with --serial after the first, for a machine that has load already.
//   cost    The CPU time of a seed, with the servers, against the same service on PostgreSQL, in turns. The first turn warms up.
//
// The file test/fixtures/STORE/measured.mjs exports three functions that give a system: `buggy`, `corrected` and `onPostgres`.
// With `--variant NAME` they get that name, such as the driver. Prisma needs FIREDRILL_PRISMA (scripts/check/install-prisma.mjs).
import { fork, spawn } from 'node:child_process';
import { once } from 'node:events';
import { globSync, readFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';

const [TURNS, SEEDS_OF_TURN, COST_MAX] = [5, 20, 2];
const text = (fallback) => ({ type: 'string', default: fallback });
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    root: text(join(import.meta.dirname, '../..')),
    only: text('races,seeds,hashes,cost'),
    seeds: text('300'),
    hashes: text('200'),
    variant: text(''),
    serial: { type: 'boolean' },
    child: { type: 'string' },
  },
});
const load = (path) => import(pathToFileURL(resolve(values.root, path)));
const range = (first, count) => Array.from({ length: count }, (_, at) => first + at);

/** A process that has ended counts for the one that has waited for it. Linux gives hundredths of a second. */
function cpuMs(pid) {
  try {
    const ticks = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ').at(-1).split(' ').slice(11, 15);
    const lists = globSync(`/proc/${pid}/task/*/children`).map((file) => readFileSync(file, 'utf8'));
    const children = lists.join(' ').split(' ').filter(Boolean);
    return [...ticks.map((each) => each * 10), ...children.map(cpuMs)].reduce((sum, each) => sum + each);
  } catch {
    return 0;
  }
}

/** In a child: prepares one system, and runs the seeds that it is sent as `explore` would. */
async function serve(store, which) {
  const defined = (await load(`test/fixtures/${store}/measured.mjs`))[which](values.variant || undefined);
  const { runSeed, systemOf } = await load('src/commands/explore/seeds.ts').catch(() => load('src/explore/seeds.ts'));
  const { explore } = await load('src/library/node.ts');
  const system = await systemOf(defined);
  const races = async () => {
    const ended = await explore(defined, { only: 'races', reports: false, corpus: false }).catch((error) => error);
    if (ended instanceof Error && ended.name !== 'RunFailure') throw ended;
    return (ended.failures ?? []).map(({ signature }) => signature);
  };
  const run = async (seeds) => {
    const ends = [];
    for (const seed of seeds) {
      const { verdict, reason, traceHash, findings } = (await runSeed(system, seed, false)).result;
      ends.push({ seed, verdict, reason, traceHash, site: findings[0]?.site });
    }
    return ends;
  };
  process.on('message', async (seeds) => process.send(await (seeds === 'races' ? races() : run(seeds))));
  process.on('disconnect', () => process.exit());
  process.send('ready');
}

async function started(store, which) {
  const { workerFlags } = await import(resolve(values.root, 'src/campaign/workers/worker-flags.ts'));
  const args = [store, '--child', which, '--root', values.root, '--variant', values.variant];
  const child = fork(import.meta.filename, args, { execArgv: workerFlags() });
  child.on('exit', (code) => code === 0 || process.exit(70));
  await once(child, 'message');
  return {
    async ask(message) {
      const before = cpuMs(child.pid);
      child.send(message);
      const [answer] = await once(child, 'message');
      return { answer, ms: cpuMs(child.pid) - before };
    },
    end: () => child.disconnect(),
  };
}

async function askOnce(store, which, message) {
  const child = await started(store, which);
  const { answer } = await child.ask(message);
  child.end();
  return answer;
}

function report(store, line, holds, words) {
  console.log(`${store} ${line}: ${holds ? 'holds' : 'MISSED'}: ${words}`);
  if (!holds) process.exitCode = 1;
}

async function measureCost(store, run) {
  const other = await started(store, 'onPostgres');
  const sides = [run, async (seeds) => (await other.ask(seeds)).ms].map((runOne) => ({ runOne, times: [] }));
  for (const turn of range(0, TURNS))
    for (const { runOne, times } of sides)
      for (const seed of range(1 + turn * SEEDS_OF_TURN, SEEDS_OF_TURN)) times.push(await runOne([seed]));
  other.end();
  const warm = sides.map(({ times }) => times.slice(SEEDS_OF_TURN).sort((one, two) => one - two));
  const [own, postgres] = warm.map((times) => times.reduce((sum, each) => sum + each) / times.length);
  const [middle, otherMiddle] = warm.map((times) => times[times.length >> 1]);
  const against = (one, two) => `${one.toFixed(0)} ms against ${two.toFixed(0)} ms, ${(one / two).toFixed(2)} times`;
  const words = `a seed takes ${against(own, postgres)} (medians: ${against(middle, otherMiddle)})`;
  report(store, 'cost', own <= COST_MAX * postgres, words);
}

async function measure(store, lines) {
  const first = await started(store, 'corrected');
  const ends = [];
  const run = async (seeds) => {
    const { answer, ms } = await first.ask(seeds);
    ends.push(...answer);
    return ms;
  };
  if (lines.includes('cost')) await measureCost(store, run);
  const count = lines.includes('hashes') ? Number(values.hashes) : 0;
  const backwards = () => askOnce(store, 'corrected', range(1, count).reverse());
  const isBeside = count > 0 && !values.serial;
  const busy = isBeside && spawn('sh', ['-c', 'while kill -0 $PPID; do :; done'], { stdio: 'ignore' });
  const beside = isBeside && backwards();
  await run(range(1 + ends.length, Math.max(0, count - ends.length)));
  if (lines.includes('seeds')) {
    const proving = () => ends.filter(({ reason }) => reason !== 'vacuous');
    const wanted = Number(values.seeds);
    while (proving().length < wanted && ends.length < 2 * wanted)
      await run(range(1 + ends.length, wanted - proving().length));
    const bad = proving().filter(({ verdict }) => verdict !== 'passed');
    const passed = proving().length - bad.length;
    const others = bad.map(({ seed, verdict, site, reason }) => `; seed ${seed} ${verdict}: ${site ?? reason}`);
    const words = `${passed} of ${ends.length} passed, ${ends.length - proving().length} vacuous${others.join('')}`;
    report(store, 'seeds', passed >= wanted && bad.length === 0, words);
  }
  const falseAlarms = lines.includes('races') ? (await first.ask('races')).answer : [];
  first.end();
  if (count > 0) {
    const second = await (beside || backwards());
    if (busy) busy.kill();
    const differ = second.filter(({ seed, traceHash }) => traceHash !== ends[seed - 1].traceHash);
    const distinct = new Set(second.map(({ traceHash }) => traceHash)).size;
    const words = `${differ.length} of ${count} differ ${differ.map(({ seed }) => seed)}(${distinct} distinct hashes, load ${loadavg()[1]})`;
    report(store, 'hashes', differ.length === 0, words);
  }
  if (!lines.includes('races')) return;
  const found = await askOnce(store, 'buggy', 'races');
  const hasBoth = ['INV-NO-RACE', 'INV-ALL-OR-NOTHING'].every((id) => found.some((each) => each.startsWith(id)));
  const words = `${found.join('; ')}; corrected: ${falseAlarms.join('; ') || 'nothing'}`;
  report(store, 'races', hasBoth && falseAlarms.length === 0, words);
}

if (values.child) await serve(positionals[0], values.child);
else if (positionals.length === 0) throw new Error('name a store, such as sqlite, mongodb or prisma');
else for (const store of positionals) await measure(store, values.only.split(','));
