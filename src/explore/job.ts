/** The entry of a further process of `explore`: see `jobs.ts`. Its arguments are the config and the name of the system. */
import '../campaign/quick-load.ts';
import { endWithParent } from '../campaign/parent-watch.ts';
import type { RunResult } from '../plan/result.ts';

/** First the digest of the system that it has prepared, and then an answer for each seed that it is sent. */
export type JobMessage =
  | { readonly digest: string | undefined }
  | { readonly seed: number; readonly result: RunResult | undefined };

endWithParent();
// Ctrl-C reaches the whole process group, and the parent decides what becomes of this process.
process.on('SIGINT', () => {});

const [config = '', name] = process.argv.slice(2);
const { readConfig } = await import('../campaign/config.ts');
const { resultOfSeed, systemOf } = await import('./seeds.ts');
const system = await systemOf((await readConfig(config)).find((each) => each.name === name)!);
const say = (message: JobMessage) => new Promise((resolve) => process.send?.(message, resolve));

let turn: Promise<unknown> = Promise.resolve();
process.on('message', (seed: number) => {
  // The parent runs a seed again that throws here, and so reports the error itself.
  turn = turn.then(async () => say({ seed, result: await resultOfSeed(system, seed).catch(() => undefined) }));
});
await say({ digest: system.digest });
