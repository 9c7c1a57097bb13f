/** With --resume, a retest goes on from the runs that an earlier one has made on the same build, and from no others. */
import { execFileSync } from 'node:child_process';
import { appendFileSync, cpSync, globSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { zstdDecompressSync } from 'node:zlib';
import { afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { Pool } from '../../src/campaign/workers/pool.ts';
import type { RunResult } from '../../src/plan/result.ts';
import { compiled, needs } from '../programs/linux/kit.ts';
import { inProcess } from '../support/in-process.ts';

const cwd = compiled({});
const cache = join(cwd, 'cache');
const TEXT = 'the words of a private file';
// It reads `late` only after a restart, so the run without faults does not show that file.
const NODE = `#include <fcntl.h>
  #include <stdlib.h>
  #include <unistd.h>
  int main(void) {
    char text[99];
    if (access("started", 0) == 0) { write(2, text, read(open("late", 0), text, 99)); if (BUG) abort(); }
    creat("started", 0644);
    sync();
    pause();
  }`;
const CONFIG = `import { readFileSync } from 'node:fs';
  import { defineSystem } from ${JSON.stringify(join(import.meta.dirname, '../../src/library/node.ts'))};
  readFileSync('limits.json');
  export default defineSystem({
    name: 'store', faults: [], finalRestart: false, requireWork: false, durationMs: 1_000,
    services: { n1: { command: ['./node'] } },
    strikes: [{ fault: 'process.crash', host: 'n1', atMs: 300 }],
  });`;

const build = (bug: string) => execFileSync('cc', ['-w', `-DBUG=${bug}`, '-o', 'node', 'node.c'], { cwd });
const runOne = Pool.prototype.runOne;

/** `change` gets each result with the number of its run. */
async function counted(line: string, change = (result: RunResult, _number: number) => result) {
  let made = 0;
  vi.stubEnv('FIREDRILL_CACHE', cache);
  vi.spyOn(Pool.prototype, 'runOne').mockImplementation(async function (this: Pool, ...given) {
    const run = await runOne.apply(this, given);
    return { ...run, result: change(run.result, ++made) };
  });
  const ended = await inProcess(cwd, ...line.split(' '));
  return { ...ended, made };
}

const RETEST = 'corpus run --jobs 1 --resume';
const forget = () => rmSync(join(cache, 'retests'), { recursive: true, force: true });

/** Ctrl-C comes when so many runs have ended. */
async function interruptedAfter(runs: number, line = RETEST) {
  forget();
  vi.spyOn(process, 'exit').mockImplementation(() => {
    throw new Error('the process has ended');
  });
  return counted(line, (result, number) => {
    if (number > runs) process.listeners('SIGINT')[0]!('SIGINT');
    return result;
  });
}

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
});

describe.skipIf(!needs())('a retest', () => {
  let whole: number;
  let bundle: string;

  beforeAll(async () => {
    const policy = 'version: 1\nname: x\nrandom: { seeds: 1 }\n';
    const files = { 'firedrill.config.mjs': CONFIG, 'firedrill.gate.yaml': policy, 'node.c': NODE, late: TEXT };
    for (const [name, text] of Object.entries({ ...files, 'limits.json': '1' })) writeFileSync(join(cwd, name), text);
    build('1');
    await counted('run --seeds 1 --jobs 1 --bundle');
    bundle = globSync('reports/runs/*.json', { cwd })[0]!;
    await counted(`corpus add ${bundle} --note n --runs 7 --jobs 1`);
    build('0');
    const { code, out, err, made } = await counted(RETEST);
    expect([code, err], out).toEqual([0, expect.stringMatching(`needs about ${made} runs; .* will take about`)]);
    whole = made;
    cpSync(join(cache, 'retests'), join(cache, 'whole'), { recursive: true });
  });

  it('says on Ctrl-C how far it has come, and the next one makes only the other runs', async () => {
    expect((await interruptedAfter(4)).err).toMatch(new RegExp(`made 4 of about ${whole} runs .* goes on from there`));
    const { code, out, made } = await counted(RETEST);
    expect([code, 4 + made, out]).toEqual([0, whole, expect.stringContaining('4 runs came from an earlier retest')]);
  });

  it('of replay does the same, but neither a gate nor a plain retest takes its runs', async () => {
    const { err } = await interruptedAfter(3, `replay ${bundle} --jobs 1`);
    expect(err).toMatch(/the first run here .* has passed.*needs about.*made 4 of about/s);
    const { out } = await counted('gate --commit a --jobs 1');
    expect(out.replace(/\s+/g, ' ')).toMatch(/corpus file(?!.*came from an earlier retest)/);
    expect((await counted('corpus run --jobs 1 --runs 3')).made).toBe(3);
  });

  it('keeps no run that was in doubt', async () => {
    forget();
    const inDoubt = (result: RunResult): RunResult =>
      result.plan.derived === 'variation-2' ? { ...result, verdict: 'inconclusive', reason: 'undecided' } : result;
    expect((await counted(RETEST, inDoubt)).code).toBe(2);
    expect(await counted(RETEST, inDoubt)).toMatchObject({ code: 2, made: 1 });
  });

  it("keeps no text of the project's files", () => {
    const [file] = globSync(join(cache, 'whole/*'));
    const kept = zstdDecompressSync(readFileSync(file!).subarray(20));
    expect([kept.includes('/app/late'), kept.includes(TEXT)]).toEqual([true, false]);
  });

  const ACCEPTED = `version: 1\nwaivers:\n  - { scenario: store-swarm, signature: 'INV-ALWAYS @ x', reason: known }\n`;
  it.each<[string, () => unknown]>([
    ['a file that only a restart reads', () => appendFileSync(join(cwd, 'late'), '!')],
    ['the names in the project', () => writeFileSync(join(cwd, 'settings-prod.json'), '{}')],
    ['the program', () => build('getpid()<0')],
    ['the config', () => appendFileSync(join(cwd, 'firedrill.config.mjs'), '// more')],
    ['a file that the config reads', () => appendFileSync(join(cwd, 'limits.json'), '0')],
    ['the accepted failures', () => writeFileSync(join(cwd, 'firedrill.accepted.yaml'), ACCEPTED)],
  ])('begins again after a change of %s', async (_, change) => {
    const line = `${RETEST} --runs 2`;
    await counted(line);
    expect((await counted(line)).made).toBe(0);
    change();
    const { made, err } = await counted(line);
    expect(made, err).toBe(2);
  });
});
