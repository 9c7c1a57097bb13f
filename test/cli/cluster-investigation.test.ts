/** The investigation of a failure of a cluster with a workload, whose one node is a few lines. */
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it, vi } from 'vitest';
import { Pool } from '../../src/campaign/workers/pool.ts';
import { Engine } from '../../src/engine/engine.ts';
import { SECOND } from '../../src/sim/time.ts';
import { inProcess } from '../support/in-process.ts';
import { userProject } from '../support/user-project.ts';

/** `silentS` says for how many seconds the node does not answer after each of its restarts. */
const configWith = (silentS: string): string => `import { defineProtocol, message } from 'firedrill';
  const data = new Map();
  function node(host) {
    if (host.incarnation === 1) data.clear();
    const awakeMs = performance.now() + 1000 * ([0, ${silentS}][host.incarnation - 1] ?? 0);
    const seen = new Set();
    return {
      onMessage(from, { body: { id, input: { op, key, value } } }) {
        if (performance.now() < awakeMs || seen.size === seen.add(id).size) return;
        if (op === 'put') data.set(key, value);
        host.send(from, message('answer', { id, output: data.get(key) ?? null }));
      },
    };
  }
  function adapter(host) {
    let open;
    return {
      perform: (call) => host.send((open = call).node, message('request', { id: call.id, input: call.input })),
      onMessage: (_, { body }) => void (body.id === open.id && open.ok(body.output)),
    };
  }
  export default defineProtocol({
    name: 'tiny', services: { n1: node }, faults: [], finalRestart: false, durationMs: 4000, timeoutMs: 20000,
    workload: { kind: 'key-value', cas: false, adapter, timeoutMs: 300, everyMs: 200 },
    strikes: [
      { fault: 'process.pause', host: 'n1', atMs: 500, forMs: 10 },
      { fault: 'process.crash', host: 'n1', atMs: 1000, forMs: 100 },
      { fault: 'process.crash', host: 'n1', atMs: 3000, forMs: 100 },
    ],
  });`;

afterEach(() => void vi.restoreAllMocks().unstubAllEnvs());

const read = (bundle: string) => JSON.parse(readFileSync(bundle, 'utf8'));

const bundlesIn = (cwd: string, reports: string): string[] =>
  globSync(join(cwd, reports, '**/runs/*.json')).sort((one, other) => one.length - other.length);

function stepsIn(bundle: string) {
  const { account, plan } = read(bundle);
  const { headline, steps } = account.explanation;
  return { faults: plan.faults, headline, steps };
}

async function failed(silentS: string) {
  const cwd = userProject({ 'firedrill.config.mjs': configWith(silentS) });
  const fuzz = await inProcess(cwd, 'fuzz', '--seeds', '1', '--jobs', '1', '--reports', 'night');
  expect(fuzz.code, fuzz.out + fuzz.err).toBe(1);
  const [original, ofFuzz] = bundlesIn(cwd, 'night') as [string, string];
  const shrunkTo = async (depth: string, from = original, ...words: string[]): Promise<string> => {
    const out = join(cwd, `${depth}${words.join('')}.json`);
    const limits = ['--for', '1h', '--runs', '200', ...words];
    const { code, err } = await inProcess(cwd, 'shrink', from, '--depth', depth, '--out', out, ...limits);
    expect(code, err).toBe(0);
    return out;
  };
  return { cwd, original, ofFuzz, shrunkTo };
}

it('fuzz, explore and a gate give the steps of `shrink` at their depths', async () => {
  const { cwd, original, ofFuzz, shrunkTo } = await failed('999, 999');
  expect([original, ofFuzz].map((path) => stepsIn(path).faults.length)).toEqual([3, 1]);
  expect(stepsIn(await shrunkTo('faults'))).toEqual(stepsIn(ofFuzz));

  vi.stubEnv('FIREDRILL_REPORTS', 'reports');
  const explored = await inProcess(cwd, 'explore', '--seed', '1', '--jobs', '1');
  expect(explored.code, explored.out + explored.err).toBe(1);
  expect(stepsIn(await shrunkTo('coarse'))).toEqual(stepsIn(bundlesIn(cwd, 'reports')[0]!));

  writeFileSync(join(cwd, 'policy.yaml'), 'version: 1\nname: x\nrandom: {runs: 1}\n');
  const gate = await inProcess(cwd, 'gate', '--policy', 'policy.yaml', '--jobs', '1', '--reports', 'gated');
  expect(gate.code, gate.out + gate.err).toBe(1);
  const ofGate = bundlesIn(cwd, 'gated');
  expect(stepsIn(await shrunkTo('cut', ofGate[0]))).toEqual(stepsIn(ofGate.at(-1)!));
}, 300_000);

it('trial runs wait shortly, the shown run waits the whole time, and workers change nothing', async () => {
  const { cwd, shrunkTo } = await failed('999, 999');
  const take = vi.spyOn(Engine.prototype, 'take');
  const alone = await shrunkTo('faults');
  const hasty = (take.mock.contexts as Engine[]).filter(({ isHasty }) => isHasty);
  expect(hasty.map(({ findings }) => findings[0]!.args['waitedUs'])).toContain(5 * SECOND);
  expect(stepsIn(alone).headline).toContain('20 s');
  expect((await inProcess(cwd, 'replay', alone)).code).toBe(1);

  const runOne = vi.spyOn(Pool.prototype, 'runOne');
  expect(stepsIn(await shrunkTo('whole', undefined, '--jobs', '3'))).toEqual(stepsIn(await shrunkTo('whole')));
  expect(runOne).toHaveBeenCalled();
}, 300_000);

it('shrinking does not take a slow recovery for the failure', async () => {
  const { ofFuzz } = await failed('12, 999');
  expect(read(ofFuzz).expected.verdict).toBe('failed');
  expect(stepsIn(ofFuzz).faults.map(({ kind }) => kind)).toEqual(['process.crash', 'process.crash']);
}, 300_000);

it.each(['1', '2'])(
  '`why --jobs %s` finds the crash that decides, although the one before it is slow',
  async (jobs) => {
    const { cwd, original } = await failed('12, 999');
    const { code, out, err } = await inProcess(cwd, 'why', original, '--json', '--jobs', jobs, '--for', '1h');
    expect(code, out + err).toBe(0);
    const { odds, steps } = JSON.parse(out).explanation;
    const crashUs = steps.findLast(({ kind }) => kind === 'fault').atUs;
    expect(odds.noReturn.fromUs).toBeLessThan(crashUs);
    expect(odds.noReturn.toUs).toBeGreaterThanOrEqual(crashUs);
    expect(odds.noReturn.toUs - odds.noReturn.fromUs).toBeLessThanOrEqual(SECOND / 10);
  },
  300_000,
);
