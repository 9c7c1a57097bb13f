/** Every command explains a failure through `investigate`, and commands about one bundle share their runs. */
import { globSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { Engine } from '../../src/engine/engine.ts';
import { needs } from '../programs/linux/kit.ts';
import { inProcess } from '../support/in-process.ts';
import { userProject } from '../support/user-project.ts';

const SCRIPT = `#!/bin/sh
[ -e started ] && for i in 1 2 3 4 5 6 7 8; do [ -s data$i ] || kill -ABRT $$; done
echo >started; sync; for i in 1 2 3 4 5 6 7 8; do echo 1 >data$i; done; exec sleep 999\n`;
const configWith = (more: string): string => `import { defineSystem } from 'firedrill/node';
  export default defineSystem({
    name: 'tiny', services: { n1: { command: ['sh', 'node.sh'] } }, faults: [], requireWork: false, durationMs: 3000, ${more}
  });`;
const STRIKES = `finalRestart: false, strikes: [
  { fault: 'process.pause', host: 'n1', atMs: 200, forMs: 10 },
  { fault: 'host.power-loss', host: 'n1', atMs: 900 },
  { fault: 'process.pause', host: 'n1', atMs: 2500, forMs: 10 },
]`;

afterEach(() => void vi.restoreAllMocks().unstubAllEnvs());

async function counted(cwd: string, ...words: string[]) {
  const take = vi.spyOn(Engine.prototype, 'take');
  const ended = await inProcess(cwd, ...words);
  const runs = take.mock.calls.length;
  take.mockRestore();
  return { ...ended, runs };
}

const bundlesIn = (cwd: string, reports: string): string[] =>
  globSync(join(cwd, reports, '**/runs/*.json')).sort((one, other) => one.length - other.length);

function stepsIn(bundle: string) {
  const { account, plan } = JSON.parse(readFileSync(bundle, 'utf8'));
  const { headline, steps } = account.explanation;
  return { faults: plan.faults, headline, steps };
}

describe.skipIf(!needs())('a failure', () => {
  const project = (more = STRIKES, script = SCRIPT) =>
    userProject({ 'firedrill.config.mjs': configWith(more), 'node.sh': script });

  it('gets the steps of `shrink` at their depths from fuzz, explore and a gate', async () => {
    const cwd = project();
    writeFileSync(join(cwd, 'policy.yaml'), 'version: 1\nname: x\nrandom: {runs: 1}\n');
    const shrunkTo = async (depth: string, original: string) => {
      const out = join(cwd, `${depth}.json`);
      const { code, err } = await inProcess(cwd, 'shrink', original, '--depth', depth, '--for', '1h', '--out', out);
      expect(code, err).toBe(0);
      return stepsIn(out);
    };
    await inProcess(cwd, 'fuzz', '--seeds', '1', '--jobs', '1', '--reports', 'night');
    const [original, ofFuzz] = bundlesIn(cwd, 'night');
    expect([original!, ofFuzz!].map((path) => stepsIn(path).faults.length)).toEqual([3, 1]);
    expect(await shrunkTo('faults', original!)).toEqual(stepsIn(ofFuzz!));

    vi.stubEnv('FIREDRILL_REPORTS', 'reports');
    const explored = await inProcess(cwd, 'explore', '--seed', '1', '--jobs', '1');
    expect(explored.code, explored.out + explored.err).toBe(1);
    const [ofExplore] = bundlesIn(cwd, 'reports');
    expect(await shrunkTo('coarse', original!)).toEqual(stepsIn(ofExplore!));
    const { expected } = JSON.parse(readFileSync(ofExplore!, 'utf8'));
    rmSync(join(cwd, 'night'), { recursive: true });
    for (const hash of [/(\w{8})\.json$/.exec(ofExplore!)![1]!, expected.hash.slice(0, 8)])
      expect((await inProcess(cwd, 'replay', hash, '--logs')).code).toBe(1);

    const gate = await inProcess(cwd, 'gate', '--policy', 'policy.yaml', '--jobs', '1', '--reports', 'gated');
    expect(gate.code, gate.out + gate.err).toBe(1);
    const ofGate = bundlesIn(cwd, 'gated');
    expect(await shrunkTo('cut', ofGate[0]!)).toEqual(stepsIn(ofGate.at(-1)!));
  }, 300_000);

  it('is accepted with the runs that the search has made, until a file changes', async () => {
    const cwd = project();
    await inProcess(cwd, 'fuzz', '--seeds', '1', '--jobs', '1');
    const accept = () =>
      counted(cwd, 'accept', bundlesIn(cwd, 'reports')[1]!, '--reason', 'known', '--force', '--json');
    const first = await accept();
    expect([first.code, first.runs], first.err).toEqual([0, 0]);
    writeFileSync(join(cwd, 'node.sh'), `${SCRIPT}# edited\n`);
    const second = await accept();
    expect(second.runs).toBeGreaterThan(1);
    expect(JSON.parse(second.out).waiver).toEqual(JSON.parse(first.out).waiver);
  }, 300_000);

  it('without faults is recorded by the run that confirms it, and is not made again', async () => {
    const cwd = project('', '[ -e started ] && kill -ABRT $$; echo >started; sync; exec sleep 999');
    const take = vi.spyOn(Engine.prototype, 'take');
    await inProcess(cwd, 'fuzz', '--seeds', '1', '--jobs', '1');
    expect((take.mock.contexts as Engine[]).filter(({ plan }) => plan.isBaseline)).toHaveLength(2);
    take.mockRestore();
    const bundle = bundlesIn(cwd, 'reports').find((path) => path.includes('swarm-0-'))!;
    expect(stepsIn(bundle).steps.length).toBeGreaterThan(1);
    const accept = () => counted(cwd, 'accept', bundle, '--reason', 'known', '--force');
    expect([(await accept()).runs, (await accept()).runs]).toEqual([1, 0]);
  }, 300_000);
});
