// The program of a workload's client. It runs inside the simulation, and does what the run orders with the user's adapter.
// It and the files that it loads import only types from the rest of firedrill.
import { createRequire } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';
import type { DriverSettings, Order, Perform } from './messages.ts';

const STATE_TIMEOUT_MS = 1_000;

const [file, settings, onlyLoads] = process.argv.slice(2);
const { command, isRealNode, stateEveryMs, lanes = 1 }: DriverSettings = JSON.parse(settings!);
const probes = createRequire(import.meta.url)('firedrill/probes');
const ask = <Answer>(question: object): Answer => JSON.parse(probes.ask(JSON.stringify(question)));

function reject(error: string): void {
  if (onlyLoads) console.error('%s', error);
  else ask({ result: { outcome: 'malformed', error } });
}

const perform: Perform =
  command === undefined
    ? await (await import('./functions.ts')).loadFunctions(file!, reject)
    : (await import('./bridge.ts')).openBridge(command, isRealNode, reject);

/** An answer counts only until the next request, so the states of a node cannot overtake each other. */
async function observe(node: string): Promise<never> {
  for (;;) {
    const life = ask<number>({ lifeOf: node });
    const result = await perform({ node, input: { op: 'state' }, timeoutMs: STATE_TIMEOUT_MS });
    await sleep(stateEveryMs! / ask<number>({ stateOf: node, life, result }));
  }
}

async function follow(lane: number): Promise<never> {
  for (let order = ask<Order>({ lane }); ;)
    order = ask({ lane, result: 'pauseMs' in order ? await sleep(order.pauseMs, undefined) : await perform(order) });
}

if (!onlyLoads) {
  if (stateEveryMs !== undefined) for (const node of ask<string[]>({ nodes: true })) void observe(node);
  await Promise.all(Array.from({ length: lanes }, (_, lane) => follow(lane)));
}
