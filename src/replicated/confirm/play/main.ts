// Makes one real run, and reports its outcome. It is process 1 of the run's namespaces, so everything ends with it.
import { readFileSync, writeFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { format } from 'node:util';
import { isUserError } from '../../../plan/user-error.ts';
import { outOfTime, type RunOrder } from '../outcome.ts';
import type { Schedule } from '../schedule.ts';
import { Boot } from './boot.ts';
import { Cluster } from './cluster.ts';
import { loadDefinition } from './config.ts';
import { LastChecks } from './last-checks.ts';
import { Notes, nowMs, RunProblem } from './notes.ts';
import { Player } from './player.ts';

if (process.pid !== 1 || Object.keys(networkInterfaces()).length > 0)
  throw new Error('this part runs only in the namespaces that run.mjs makes');

const order: RunOrder = JSON.parse(process.argv[2]!);
const schedule: Schedule = JSON.parse(readFileSync(join(order.folder, 'schedule.json'), 'utf8'));
const notes = new Notes(schedule);

/** The config may print, so the outcome has a descriptor of its own. */
function end(error?: unknown): never {
  const isKnown = error instanceof RunProblem || isUserError(error);
  const outcome = notes.outcome(
    error === undefined ? undefined : String(isKnown ? error.message : (Object(error).stack ?? error)),
  );
  writeFileSync(3, JSON.stringify(error === undefined || isKnown ? outcome : { ...outcome, isOurs: true }));
  process.exit(0);
}

process.on('uncaughtException', end);
setTimeout(() => end(new RunProblem(outOfTime(order.seconds))), order.seconds * 1_000 - nowMs());
// The bridge to an adapter passes on what that prints in this way.
console.error = (...words: unknown[]): void => notes.quote('adapter', `prints ${format(...words)}`);

const cluster = new Cluster(await loadDefinition(schedule, join(order.folder, 'parts')), schedule, order, notes);
await cluster.install();
await new Boot(cluster).run(schedule.boot);
const player = new Player(cluster, schedule, order.isControl);
await player.play(schedule.boot === 'steps' ? 0 : (schedule.steps[0]?.atUs ?? 0));
cluster.clients.check();
if (!notes.isSame) {
  await player.heal();
  await new LastChecks(cluster).run();
}
end();
