// Runs each seed of a system of binaries with and without coverage, and compares hashes and CPU time. Build first.
//
//   node scripts/measure/coverage-cost.mjs CONFIG [SEEDS]
//
// Two processes take turns, so that a change in the machine's load meets both. The cost is that of the second half of the seeds.

import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';

const built = new URL('../../dist/', import.meta.url).href;
const { collectReached, FOLDER_VARIABLE } = await import(`${built}campaign/code-coverage/reached.js`);
const { prepared } = await import(`${built}engine/systems/defined.js`);

const [config, seeds = 20] = process.argv.slice(2);

/** Of this process and of the programs that it has run. */
function cpuSeconds() {
  const fields = readFileSync('/proc/self/stat', 'utf8').split(') ')[1].split(' ');
  return fields.slice(11, 15).reduce((sum, ticks) => sum + ticks / 100, 0);
}

async function serve() {
  const { runOn } = await import(`${built}system/prepare/system.js`);
  const system = await prepared((await import(resolve(config))).default);
  const report = collectReached();
  process.on('message', async (seed) => {
    const before = cpuSeconds();
    const { result } = await runOn(system, system.draw(seed), { recording: false });
    report(result.traceHash);
    process.send({ hash: result.traceHash, seconds: cpuSeconds() - before });
  });
  process.send('ready');
}

async function compare() {
  const folder = mkdtempSync(join(tmpdir(), 'firedrill-cost-'));
  const start = (more) => fork(import.meta.filename, [config], { env: { ...process.env, ...more } });
  const workers = [start({}), start({ [FOLDER_VARIABLE]: folder })];
  const run = async (worker, seed) => {
    worker.send(seed);
    return (await once(worker, 'message'))[0];
  };
  await Promise.all(workers.map((worker) => once(worker, 'message')));
  let [equal, plainSeconds, coveredSeconds] = [0, 0, 0];
  for (let seed = 1; seed <= seeds; seed++) {
    const [plain, covered] = [await run(workers[0], seed), await run(workers[1], seed)];
    console.log(
      `seed ${seed}: ${[plain, covered].map(({ hash, seconds }) => `${hash} ${seconds.toFixed(2)} s`).join(', ')}`,
    );
    if (plain.hash === covered.hash) equal++;
    if (seed <= seeds / 2) continue;
    plainSeconds += plain.seconds;
    coveredSeconds += covered.seconds;
  }
  for (const worker of workers) worker.kill();
  rmSync(folder, { recursive: true });
  console.log(
    `${equal} of ${seeds} hashes are equal, and coverage adds ${(100 * (coveredSeconds / plainSeconds - 1)).toFixed(1)} %`,
  );
  process.exitCode = equal < seeds ? 1 : 0;
}

await (process.send ? serve() : compare());
