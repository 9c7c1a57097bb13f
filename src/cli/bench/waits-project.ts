/** The project in which the waits for commands are timed: the log of `examples/log`, with inputs of one size. */
import { cpSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

export interface Size {
  /** Of the clients' work in a run. */
  readonly durationMs: number;
  readonly terms: number;
  /** Of a recorded history. */
  readonly operations: number;
}

export const SIZES: Readonly<Record<string, Size>> = {
  small: { durationMs: 1_000, terms: 200, operations: 1_000 },
  large: { durationMs: 5_000, terms: 1_000, operations: 100_000 },
};

const EXAMPLES = join(import.meta.dirname, '../../../examples');

const logConfig = (
  durationMs: number,
  bug: string,
  more: string,
): string => `import { defineSystem } from 'firedrill/node';
const node = { entry: new URL('./log/server.ts', import.meta.url), env: { BUG: '${bug}' } };
export default defineSystem({
  name: 'log', services: { n1: node, n2: node, n3: node }, state: 'adapter', ready: 'first-write', http: 'portable',
  workload: { kind: 'log', adapter: new URL('./log/adapter.mjs', import.meta.url), dump: true, burstMax: 20 },
  durationMs: ${durationMs}, timeoutMs: 10_000, ${more}
});`;

/** The nodes do not sync, and all lose power late in the run. So the failure does not depend on a release's search. */
const failingConfig = (atMs: number): string =>
  logConfig(
    atMs,
    'no-fsync',
    `faults: [], finalRestart: false, writeBack: false,
  strikes: ['n1', 'n2', 'n3'].map((host) => ({ fault: 'host.power-loss', host, atMs: ${atMs} })),`,
  );

/** Three nodes lead in turn, and each term has one entry. */
const termsNode = (terms: number): string => `import { appendFileSync } from 'node:fs';
import { hostname } from 'node:os';
for (let term = 1; term <= ${terms}; term++) {
  await new Promise((resolve) => setTimeout(resolve, 10 * term - performance.now()));
  const role = hostname() === 'n' + (1 + (term % 3)) ? 'leader' : 'follower';
  const log_terms = Array.from({ length: Math.min(term, 8) }, (_, at) => [term - at, term - at]).reverse();
  const state = { role, term, op_number: term, synced_number: term, commit_number: Math.max(0, term - 5), log_terms };
  appendFileSync(process.env.FIREDRILL_STATE, JSON.stringify(state) + '\\n');
}
setInterval(() => {}, 1_000);`;

const termsConfig = (terms: number): string => `import { defineSystem } from 'firedrill/node';
const node = new URL('./terms.mjs', import.meta.url);
export default defineSystem({
  name: 'terms', services: { n1: node, n2: node, n3: node }, state: 'hook', consensus: 'raft',
  faults: [], finalRestart: false, requireWork: false, durationMs: ${10 * terms + 200},
});`;

/** Each operation overlaps the next three, and each get returns the last put. */
function history(operations: number): string {
  const lines = Array.from({ length: operations }, (_, at) => {
    const times = { client: at % 5, call: 2 * at, return: 2 * at + 7, key: `k${(at >> 1) % 16}` };
    return at % 2 === 0 ? { ...times, op: 'put', value: `v${at}` } : { ...times, op: 'get', result: `v${at - 1}` };
  });
  return [{ format: 'firedrill-history', version: 1, model: 'kv' }, ...lines]
    .map((line) => JSON.stringify(line))
    .join('\n');
}

/** `installation` is the folder of the firedrill that the configs import. */
export function writeProject(folder: string, installation: string, { durationMs, terms, operations }: Size): void {
  cpSync(join(EXAMPLES, 'log'), join(folder, 'log'), { recursive: true });
  mkdirSync(join(folder, 'node_modules'));
  symlinkSync(installation, join(folder, 'node_modules/firedrill'));
  const files = {
    'package.json': '{ "type": "module" }',
    'firedrill.config.mjs': failingConfig(durationMs),
    'correct.mjs': logConfig(durationMs, '', ''),
    'gate.yaml': 'version: 1\nname: bench\nrandom: {seeds: 2}\n',
    'terms.mjs': termsNode(terms),
    'terms-config.mjs': termsConfig(terms),
    'history.jsonl': history(operations),
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
}
