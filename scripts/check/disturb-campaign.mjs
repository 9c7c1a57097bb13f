// Kills the coordinator of a campaign at random moments, fills Redis for ten seconds, and compares what is stored in the end
// with an undisturbed campaign. Starts a redis-server of its own; reads /proc. Build first.
//
//   node scripts/check/disturb-campaign.mjs [--seeds 120] [--kills 10]
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readlinkSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { PrivateRedis } from '../../test/campaign/redis-kit.ts';

const { values } = parseArgs({
  options: { seeds: { type: 'string', default: '120' }, kills: { type: 'string', default: '10' } },
});
const folder = realpathSync(mkdtempSync(join(tmpdir(), 'firedrill-disturbed-')));
const CAMPAIGN = ['fuzz', '--seeds', `1..${values.seeds}`, '--strategy', 'swarm', '--jobs', '1'];

const startMs = performance.now();
await start([...CAMPAIGN, '--db', 'calm.db']).ended;
/** So that the kills fall into the campaign on a machine of any speed. */
const lifeMsMax = (1.5 * (performance.now() - startMs)) / Number(values.kills);

await (await killed(['--db', 'local.db'], lifeMsMax)).ended;
await judge('local.db');

const redis = await PrivateRedis.start();
try {
  const serve = () => start(['worker', '--redis', redis.url, '--jobs', '1']);
  const queued = ['--engine', 'bullmq', '--redis', redis.url];
  let worker = serve();
  // The worker goes on while a coordinator starts, and would be through before the last kill: it stands still meanwhile.
  await (await killed(['--db', 'queue.db', ...queued], lifeMsMax / 2, worker.child)).ended;
  worker.child.kill('SIGKILL');
  await judge('queue.db');

  // Full when the ranges are offered, and again while a worker has some in hand.
  const fill = async (begun) => {
    redis.command('config set maxmemory 1');
    await begun;
    await sleep(10_000);
    redis.command('config set maxmemory 0');
  };
  worker = serve();
  const coordinator = start([...CAMPAIGN, '--db', 'full.db', ...queued]);
  await fill(coordinator.begun);
  await sleep(2_000 + lifeMsMax);
  await fill();
  await coordinator.ended;
  worker.child.kill();
  await judge('full.db');
} finally {
  await redis.end();
}
rmSync(folder, { recursive: true });

function start(argv) {
  const child = spawn(process.execPath, [join(import.meta.dirname, '../../dist/cli/main.js'), ...argv], {
    cwd: folder,
  });
  child.stderr
    .setEncoding('utf8')
    .on('data', (text) => /Redis|firedrill:/.test(text) && process.stdout.write(`  ${argv[0]}: ${text}`));
  const ended = once(child, 'exit');
  return { child, ended, begun: Promise.race([ended, once(child.stdout, 'data')]) };
}

/** Gives the life after the last kill. */
async function killed(options, msMax, worker) {
  let life = start([...CAMPAIGN, ...options]);
  await life.begun;
  const moments = [];
  while (moments.length < Number(values.kills)) {
    const afterMs = Math.round(Math.random() * msMax);
    await sleep(afterMs);
    if (!life.child.kill('SIGKILL')) break;
    moments.push(afterMs);
    await life.ended;
    worker?.kill('SIGSTOP');
    life = start([...CAMPAIGN, ...options, '--resume']);
    await life.begun;
    worker?.kill('SIGCONT');
  }
  console.log(`${options[1]}: killed ${moments.length} times, after ${moments.join(', ')} ms`);
  return life;
}

async function judge(db) {
  await sleep(3_000);
  const left = readdirSync('/proc').filter((pid) => /^\d+$/.test(pid) && folderOf(pid) === folder);
  const compare = [join(import.meta.dirname, 'compare-campaigns.mjs'), 'calm.db', db];
  const { status, stdout } = spawnSync(process.execPath, compare, { cwd: folder, encoding: 'utf8' });
  console.log(`${db}: ${stdout.trim()}; left running: ${left.join(' ') || 'none'}`);
  if (status !== 0 || left.length > 0) process.exitCode = 1;
}

function folderOf(pid) {
  try {
    return readlinkSync(`/proc/${pid}/cwd`);
  } catch {
    return null;
  }
}
