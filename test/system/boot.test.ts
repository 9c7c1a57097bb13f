import { execFileSync } from 'node:child_process';
import { copyFileSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, it } from 'vitest';
import { showRunProgress } from '../../src/campaign/workers/run-progress.ts';
import { bootOnce } from '../../src/commands/assembly/boot.ts';
import { preparePrograms } from '../../src/commands/assembly/prepare.ts';
import { adapterTemplate } from '../../src/commands/init/languages.ts';
import { MS, SECOND } from '../../src/sim/time.ts';
import { RECORD } from '../../src/sim/trace.ts';
import type { SystemDefinition } from '../../src/system/definition/programs.ts';
import { lastErrorIn } from '../../src/system/explain/last-error.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { needs } from '../programs/linux/kit.ts';
import { fakeClock } from '../support/fake-clock.ts';
import { firedrillIn } from '../support/firedrill.ts';
import { inProcess } from '../support/in-process.ts';
import { scratch } from '../support/scratch.ts';
import { userProject } from '../support/user-project.ts';

const root = new URL('../fixtures/boot/', import.meta.url);
const step = new URL('step.mjs', root);
const listeningOn = (ADDRESS: string) => ({ n1: { entry: new URL('server.mjs', root), env: { ADDRESS } } });
const BARE: SystemDefinition = {
  root,
  services: listeningOn('{ip:n1}'),
  faults: [],
  durationMs: 500,
  timeoutMs: 9_000,
};
const SEALED: SystemDefinition = {
  ...BARE,
  setup: step,
  afterStart: step,
  workload: { kind: 'set', adapter: new URL('adapter.mjs', root), clients: 1 },
};

async function runOf(definition: SystemDefinition, seed: number) {
  const system = await preparePrograms('app', definition);
  const run = await runOn(system, system.draw(seed), { recording: true });
  const { evidence } = run.subject;
  return { ...run, logs: (host: string) => evidence.logs(evidence.machine(host).id) };
}

it('sets up once, unseals after every start, and counts the times of faults from the first write', async () => {
  const strikes = [{ fault: 'process.crash', host: 'n1', atMs: 300 }] as const;
  const { result, records, subject, logs } = await runOf({ ...SEALED, strikes }, 1);
  expect(result.verdict).toBe('passed');
  expect(logs('setup').filter((line) => line.startsWith('done'))).toEqual(['done: init', ...Array(3).fill('done: n1')]);
  expect(subject.bootUs).toBeGreaterThan(subject.cluster!.clients!.writes[0]!.callUs);
  const crash = records.find(({ kind, text }) => kind === RECORD.fault && text.includes('process.crash'));
  expect(crash!.atUs).toBe(subject.bootUs + 300 * MS);
});

it('starts most seeds from saved disks, which every process makes alike', async () => {
  const [one, again] = [await runOf(SEALED, 2), await runOf(SEALED, 2)];
  expect(one.result).toMatchObject({ verdict: 'passed', traceHash: again.result.traceHash });
  expect(one.logs('setup')).not.toContain('done: init');
  expect((await runOf({ ...SEALED, saveDisks: false }, 2)).logs('setup')).toContain('done: init');
});

it.each<SystemDefinition['ready'] & {}>([{ port: 7000 }, { line: /listening/g }, ({ logs }) => logs('n1').length > 0])(
  'waits for ready: %o',
  async (ready) => {
    const { subject } = await runOf({ ...BARE, ready }, 1);
    expect(subject.bootUs / SECOND).toBeCloseTo(2, 1);
  },
);

it.each<[object, RegExp]>([
  [{ ready: { port: 7001 } }, /not ready after 9 s without faults: n1 does not listen on port 7001/],
  [{ ready: step }, /ready \(step.mjs\) for n1 has exited with 1\nsetup printed: .*ENOENT/],
  [{ ready: { port: 'http' } }, /ready\.port/],
  [{ ready: 'healthy' }, /ready: expected 'first-write'/],
  [{ ready: 'first-write' }, /needs a `workload`/],
  [{ ready: async () => true }, /returns a promise/],
  [{ setup: { command: 'init now' } }, /setup\.0\.command: expected a list/],
  [{ setup: step, clients: { setup: step } }, /the host name setup is needed/],
  [{ services: listeningOn('{ip:n9}') }, /services\.n1\.env\.ADDRESS: \{ip:n9\} names no service/],
])('rejects %o', async (keys, message) => {
  await expect(runOf({ ...BARE, ...keys }, 1)).rejects.toThrow(message);
});

it('waits for the first write from the end of bootMs on', async () => {
  const services = { n1: { ...listeningOn('').n1, args: ['unsealed'], files: { set: '' } } };
  const { result } = await runOf({ ...BARE, services, workload: SEALED.workload!, bootMs: 20_000 }, 1);
  expect(result.verdict).toBe('passed');
});

it('boot tries each kind of operation, or else says who listens and connects where', async () => {
  const up = await bootOnce('app', SEALED, SECOND, () => {});
  expect(up.operations).toContainEqual(expect.stringMatching(/^list .*v\d/));
  expect([up.problem, ...up.operations.map((text) => text.split(' ')[0]).sort()]).toEqual(['', 'add', 'list']);
  const down = await bootOnce('app', { ...SEALED, services: listeningOn('127.0.0.1') }, 0, () => {});
  expect(down.problem).toContain('setup (step.mjs) has exited with 1');
  expect(down.hosts).toMatchObject([
    { host: 'n1', listens: ['127.0.0.1:7000'] },
    { host: 'setup', failedConnections: { 'n1:7000': expect.any(Number) } },
  ]);
});

it('boot counts the rules for which the nodes report too little', async () => {
  const program = `import { exposeState } from 'firedrill/probes';
    exposeState(() => ({ role: 'leader', term: 1, commit_number: 0 }));
    setInterval(() => {}, 100);`;
  const folder = pathToFileURL(`${scratch({ 'server.mjs': program })}/`);
  const definition = {
    ...BARE,
    root: folder,
    services: { n1: new URL('server.mjs', folder) },
    state: 'exposed',
  } as const;
  const { unchecked, rules } = await bootOnce('app', definition, 0, () => {});
  expect([unchecked, rules?.next?.needs]).toEqual(["18 of the 21 rules on the nodes' states", ['op_number']]);
});

it('takes an indented log line for the last error, and no frame of a stack', () => {
  const log = ['==> Starting', '    2026-02-06T10:00:06Z [ERROR] agent: no node ID', '    at error (a.js): 1'];
  expect(lastErrorIn(log)).toContain('no node ID');
});

it('a long run tells its progress, which does not change it', async () => {
  const quiet = await runOf(SEALED, 1);
  const lines: string[] = [];
  let nowMs = 0;
  fakeClock(() => (nowMs += 1_000));
  showRunProgress((line) => lines.push(line));
  expect((await runOf(SEALED, 1)).result.traceHash).toBe(quiet.result.traceHash);
  expect(lines.join('\n')).toMatch(
    /s simulated, not ready yet(, about \d+ s left)?\n.*s simulated, \d+ operations? acknowledged/,
  );
});

describe('with Linux programs', () => {
  needs('openssl');
  const shell = (script: string) => ({ n1: { command: ['sh', '-c', script] } });
  const configOf = (script: string, more = '') => ({
    'firedrill.config.js': `import { defineSystem } from 'firedrill/node';
      import { appendFileSync, existsSync } from 'node:fs';
      export default defineSystem({ services: ${JSON.stringify(shell(script))}, requireWork: false, ${more} });`,
  });

  it('saved disks keep links, modes, holes, removals and the time', async () => {
    const services =
      shell(`[ -e a ] || { sleep 5; echo x >a; ln a b; ln -s a c; chmod 600 a; truncate -s 9M a; rm step.mjs; echo made; }
      echo $(stat -c '%h %a %s %b %i %Y' b) $(head -c1 c) $(ls) $(find . -newermt now); exec sleep 99`);
    const definition = { ...BARE, services, ready: { line: /600/ }, saveDisks: true };
    const [made, line] = (await runOf(definition, 1)).logs('n1');
    expect([made, line]).toEqual(['made', expect.stringMatching(/^2 600 9437184 .* x a adapter.mjs b c server.mjs$/)]);
    expect((await runOf(definition, 2)).logs('n1')[0]).toBe(line);
  });

  it('damage hits the files of a saved disk, but not those of the definition', async () => {
    const { n1 } = shell('[ -e data ] || { echo records >data; sync; echo made; }; echo up; exec sleep 99');
    const { result, records, logs } = await runOf(
      {
        ...BARE,
        services: { n1: { ...n1, files: { settings: 'given' } } },
        ready: { line: /up/ },
        saveDisks: true,
        strikes: [{ fault: 'disk.bit-rot', host: 'n1', atMs: 10 }],
      },
      2,
    );
    expect(logs('n1')).not.toContain('made');
    expect(result.faultsFired).toHaveLength(1);
    expect(records.find(({ text }) => text.includes('the damage hits'))?.text).toContain('/app/data');
  });

  it('names a startTime at which a new certificate works', async () => {
    const folder = userProject();
    const words = 'req -x509 -newkey ed25519 -nodes -keyout key -out new.pem -subj /CN=n1'.split(' ');
    execFileSync('openssl', words, { cwd: folder, stdio: 'ignore' });
    const services = shell('openssl verify -CAfile new.pem new.pem 2>/dev/null; exec sleep 99');
    const definition = { ...BARE, root: folder, services, ready: { line: /OK/ } };
    const error = String(await runOf(definition, 1).catch((thrown) => thrown));
    const [, startTime] = /\/app\/new\.pem is valid from .*startTime: '(.*)'/s.exec(error)!;
    expect((await runOf({ ...definition, startTime: startTime! }, 1)).result.verdict).toBe('passed');
  });

  it('boot streams the output, and exits with 1 for a node that does not stay up', async () => {
    const { code, out } = await inProcess(userProject(configOf('echo error: no licence; exit 3')), 'boot');
    expect(out).toMatch(
      /^ +0\.\d{3} n1 \| error: no licence\n.*\n {2}printed: error: no licence\napp did not come up/s,
    );
    expect(code).toBe(1);
  });

  it('boot exits with 64 for a malformed line of the adapter, and for a timeout of 0', async () => {
    const workload = "workload: { kind: 'set', adapter: { command: ['sh', '-c', 'echo hello; sleep 99'] } }";
    const folder = userProject(configOf('exec sleep 99', workload));
    expect(await inProcess(folder, 'boot')).toMatchObject({
      code: 64,
      out: expect.stringMatching(/not JSON.*: hello/),
    });
    const { code, err } = await inProcess(folder, 'boot', '--timeout', '0s');
    expect([code, err]).toEqual([64, expect.stringContaining('--timeout must be more than 0')]);
  });

  it('boot says how a library is found, and that the adapter is still the template', async () => {
    const workload =
      "workload: { kind: 'set', adapter: { command: ['sh', '-c', 'sleep 99', 'firedrill-adapter.adapter'] } }";
    const folder = userProject({
      ...configOf('echo error while loading shared libraries >&2; exit 127', workload),
      ...Object.fromEntries(adapterTemplate('python').texts),
    });
    const { out, err } = await inProcess(folder, 'boot');
    expect(out).toContain('LD_LIBRARY_PATH');
    expect(err).toContain('adapter.py is still as init wrote it, so it may not reach');
  });

  it('a replay makes one run, and a worker none without faults', async () => {
    const more = `faults: [], strikes: [{ fault: 'process.crash', host: 'n1', atMs: 200 }],
      atEnd({ touched, fail }) { appendFileSync('runs', 'x'); if (touched('n1') && existsSync('bug')) fail('hit'); }`;
    // The node lists the project, and loads a file of it that the config does not name.
    const folder = userProject(configOf('echo *; exec ./sleep 99', more));
    copyFileSync('/bin/sleep', join(folder, 'sleep'));
    const runs = (): number => readFileSync(join(folder, 'runs')).length;
    const run = () => firedrillIn(folder, 'run', 'app-swarm', '--seed', '1', '--jobs', '1').code;
    expect([run(), runs()]).toEqual([0, 2]);
    // A failure takes further runs, for the explanation that its bundle keeps.
    writeFileSync(join(folder, 'bug'), '');
    expect((await inProcess(folder, 'run', 'app-swarm', '--seed', '1', '--jobs', '1')).code).toBe(1);
    mkdirSync(join(folder, 'corpus'));
    for (const file of ['corpus/inv-a-0123abcd.json', 'firedrill.gate.yaml']) writeFileSync(join(folder, file), '');
    expect((await inProcess(folder, 'accept', ...globSync(`${folder}/reports/runs/*`), '--reason', 'known')).code).toBe(
      0,
    );
    const before = runs();
    expect(firedrillIn(folder, 'replay').out).toContain('reproduced: hash');
    expect(runs()).toBe(before + 1);
  });
});
