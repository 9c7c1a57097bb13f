// Measures the unpacking of an image, and compares the CPU time of the same plans with and without it. Build first.
//
//   node scripts/measure/image-cost.mjs IMAGE CONFIG_WITHOUT CONFIG_WITH [SEEDS]
//
// Both configs must have the same hosts. Two processes take turns, so that a change in the machine's load meets both.

import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';

const built = new URL('../../dist/', import.meta.url).href;

/** Of this process and of the programs that it has run. */
function cpuSeconds() {
  const fields = readFileSync('/proc/self/stat', 'utf8').split(') ')[1].split(' ');
  return fields.slice(11, 15).reduce((sum, ticks) => sum + ticks / 100, 0);
}

async function serve(config) {
  const { prepared } = await import(`${built}engine/systems/defined.js`);
  const { runOn } = await import(`${built}system/prepare/system.js`);
  const system = await prepared((await import(resolve(config))).default);
  process.on('message', async ({ seed, plan = system.draw(seed) }) => {
    const before = cpuSeconds();
    const { result } = await runOn(system, plan, { recording: false });
    process.send({ plan, verdict: result.verdict, events: result.events, seconds: cpuSeconds() - before });
  });
  process.send('ready');
}

async function unpack(image, cache) {
  const { loadImage } = await import(`${built}programs/containers/images/load.js`);
  const { files } = await loadImage({ path: resolve(image), tag: '' }, cache);
  const megabytes = Math.round([...files.values()].reduce((sum, { size }) => sum + size, 0) / 1e6);
  const peak = Math.round((process.resourceUsage().maxRSS * 1_024) / 1e6);
  console.log(`${megabytes} MB in ${files.size} files took ${cpuSeconds().toFixed(1)} CPU s and ${peak} MB of memory`);
}

async function compare(image, plainConfig, imageConfig, seeds = 10) {
  const cache = mkdtempSync(join(tmpdir(), 'firedrill-cost-'));
  process.on('exit', () => rmSync(cache, { recursive: true }));
  await unpack(image, cache);
  const env = { ...process.env, FIREDRILL_CACHE: cache };
  const workers = [plainConfig, imageConfig].map((config) => fork(import.meta.filename, [config], { env }));
  for (const worker of workers) worker.on('exit', (code) => code && process.exit(code));
  const run = async (worker, order) => {
    worker.send(order);
    return (await once(worker, 'message'))[0];
  };
  await Promise.all(workers.map((worker) => once(worker, 'message')));
  let plainSeconds = 0;
  let imageSeconds = 0;
  for (let seed = 1; seed <= seeds; seed++) {
    const plain = await run(workers[0], { seed });
    const inImage = await run(workers[1], { plan: plain.plan });
    const texts = [plain, inImage].map(
      (each) => `${each.verdict}, ${each.events} events, ${each.seconds.toFixed(2)} s`,
    );
    console.log(`seed ${seed}: ${texts.join('; with the image ')}`);
    plainSeconds += plain.seconds;
    imageSeconds += inImage.seconds;
  }
  for (const worker of workers) worker.kill();
  console.log(`With the image, the same plans cost ${(imageSeconds / plainSeconds).toFixed(2)} times as much`);
}

await (process.send ? serve : compare)(...process.argv.slice(2));
