import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { zstdDecompressSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { preparePrograms } from '../../src/commands/assembly/prepare.ts';
import type { System } from '../../src/engine/system.ts';
import { factsIn } from '../../src/plan/facts/fact-log.ts';
import type { SystemDefinition } from '../../src/system/definition/programs.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { ProgramsSubject } from '../../src/system/run/programs-subject.ts';
import { needs } from '../programs/linux/kit.ts';
import { inProcess } from '../support/in-process.ts';
import { scratch } from '../support/scratch.ts';
import { userProject } from '../support/user-project.ts';

/** Returns the value, and how many runs have begun meanwhile. */
async function counted<Value>(work: () => Promise<Value>) {
  const starts = vi.spyOn(ProgramsSubject.prototype, 'start');
  const value = await work();
  const runs = starts.mock.calls.length;
  starts.mockRestore();
  return { value, runs };
}

describe('the cache', () => {
  needs('perl');
  const PASSWORD = 'q8Zr41mWx7Lc0vTe';
  const SCRIPT = `[ -e data ] || { cat schema >data; echo $PASSWORD {{size}} >key; sync; }
    read line <data; echo up $line; exec sleep 999`;
  let root: string;
  let cache: string;

  beforeEach(async () => {
    root = scratch({ schema: 'one\n' });
    (await import('../../src/system/programs/tracer.ts')).tracer();
    cache = scratch();
    vi.stubEnv('FIREDRILL_CACHE', cache);
  });
  afterEach(() => void vi.unstubAllEnvs());

  const definition = (size = 1): SystemDefinition => ({
    root,
    services: { n1: { command: ['sh', '-c', SCRIPT], env: { PASSWORD } } },
    settings: { size: [size] },
    ready: { line: /up/ },
    saveDisks: true,
    faults: [],
    requireWork: false,
    durationMs: 200,
  });
  const prepare = (use: 'kept' | 'fresh', size?: number) => counted(() => preparePrograms('db', definition(size), use));
  const asWorker = () =>
    preparePrograms('db', definition(), 'none', JSON.parse(process.env['FIREDRILL_KNOWN_SYSTEMS']!).db);

  async function runFromDisks(system: System, planner = system) {
    const { value, runs } = await counted(() => runOn(system, planner.draw(2), { recording: false }));
    return { runs, hash: value.result.traceHash, line: value.subject.evidence.logs(0)[0] };
  }

  it('gives later commands and workers the disks that a process without it makes', async () => {
    const first = await prepare('kept');
    const expected = await runFromDisks(first.value);
    expect([first.runs, expected.runs, expected.line]).toEqual([1, 1, 'up one']);
    const second = await prepare('kept');
    expect([second.runs, await runFromDisks(second.value)]).toEqual([0, expected]);
    const worker = await asWorker();
    expect(await runFromDisks(worker, first.value)).toEqual(expected);
    expect(Object.keys(worker.own!.filesRead('')['n1']!)).toContain('/app/schema');
    rmSync(join(cache, 'disks'), { recursive: true });
    expect(await runFromDisks(await asWorker(), first.value)).toEqual({ ...expected, runs: 2 });
    expect((await prepare('kept')).runs).toBe(1);
  });

  it('is not used after a change of a setting, or of a file that only the first boot reads', async () => {
    await prepare('kept');
    expect((await prepare('kept', 2)).runs).toBe(1);
    const before = await prepare('kept');
    writeFileSync(join(root, 'schema'), 'two\n');
    expect(await runFromDisks(await asWorker(), before.value)).toMatchObject({ runs: 2, line: 'up two' });
    const after = await prepare('kept');
    expect([after.runs, (await runFromDisks(after.value)).line]).toEqual([1, 'up two']);
  });

  it('is not read by a gate, whose workers get its own disks', async () => {
    await prepare('kept');
    const gate = await prepare('fresh');
    rmSync(join(cache, 'disks'), { recursive: true });
    expect([gate.runs, (await runFromDisks(await asWorker(), gate.value)).runs]).toEqual([1, 1]);
  });

  it('does not show what the disks hold', async () => {
    await prepare('kept');
    const [name] = readdirSync(join(cache, 'disks'));
    const content = zstdDecompressSync(readFileSync(join(cache, 'disks', name!)).subarray(20));
    const zstdMagic = Buffer.from([0x28, 0xb5, 0x2f, 0xfd]);
    expect([PASSWORD, '/app/key', zstdMagic].filter((each) => content.includes(each))).toEqual([]);
  });
});

describe('a costly first boot', () => {
  /** It keeps a set, and prints the cost of its start, which is then counted without being spent. */
  const SERVER = `import { appendFileSync, existsSync, fsyncSync, openSync, readFileSync } from 'node:fs';
    import { createServer } from 'node:net';
    const { FIRST, LATER } = process.env;
    console.log(existsSync('set') ? LATER : FIRST);
    const save = (text) => { appendFileSync('set', text, { flush: true }); fsyncSync(openSync('.', 'r')); };
    save('');
    createServer((socket) => socket.on('error', () => {}).once('data', (line) => {
      const [command, value] = String(line).split(' ');
      if (command === 'add') save(' ' + value);
      socket.end('ok' + readFileSync('set'));
    })).listen(7000);`;
  const adapter = new URL('../fixtures/boot/adapter.mjs', import.meta.url);
  const project = (FIRST: number, LATER: number, more = '') =>
    userProject({
      'server.mjs': SERVER,
      'scenarios/db/leader-loss.yaml': 'id: leader-loss\ninject: [{label: crash, fault: process.crash, target: n1}]',
      'adapter.mjs': readFileSync(adapter, 'utf8'),
      'firedrill.config.mjs': `import { defineSystem } from 'firedrill/node';
        export default defineSystem({
          name: 'db',
          services: { n1: { entry: new URL('server.mjs', import.meta.url), env: { FIRST: '${FIRST}', LATER: '${LATER}' } } },
          workload: { kind: 'set', adapter: new URL('adapter.mjs', import.meta.url), clients: 1 },
          ready: { port: 7000 }, durationMs: 200, ${more}
        });`,
    });
  beforeEach(() => {
    const printing = vi.spyOn(ProgramsSubject.prototype, 'print');
    printing.mockImplementation(function (this: ProgramsSubject, _host, line) {
      factsIn(this.world).totals.systemCalls += Number(line) || 0;
    });
    return () => printing.mockRestore();
  });
  const FROM_DISKS = 'A run that begins from saved disks';
  const incident = (folder: string, seed: string) => inProcess(folder, 'run', 'leader-loss', '--seed', seed);

  it('is left out by most seeds of an incident, which says so', async () => {
    const folder = project(110_000, 0);
    expect(await incident(folder, '1')).toMatchObject({ code: 0, out: expect.stringContaining(FROM_DISKS) });
    expect(await incident(folder, '8')).toMatchObject({ code: 0, out: expect.not.stringContaining(FROM_DISKS) });
  });

  it.each<[string, Parameters<typeof project>]>([
    ['it is cheap', [1_000, 0]],
    ['a restart costs as much', [110_000, 110_000, 'finalRestart: false']],
    ['the run without faults fails', [110_000, 0, "atEnd: ({ fail }) => fail('wrong')"]],
  ])('is made by every run if %s', async (_, given) => {
    const { out } = await inProcess(project(...given), 'run', 'leader-loss', '--seed', '1', '--json', '--bundle');
    expect(JSON.parse(out).runs).toHaveLength(1);
    expect(out).not.toMatch(/saved ?disks/i);
  });
});
