import { execFileSync } from 'node:child_process';
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import { bootOnce } from '../../src/commands/assembly/boot.ts';
import { runSeed, systemOf } from '../../src/commands/explore/seeds.ts';
import { defineSystem, replay, type SystemDefinition } from '../../src/library/node.ts';
import { definitionOf } from '../../src/system/definition/clusters.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { ProgramsSubject } from '../../src/system/run/programs-subject.ts';
import { IDLE, needs } from '../programs/linux/kit.ts';
import { program } from '../programs/node/programs.ts';
import { scratch } from '../support/scratch.ts';
import { endings } from './runs.ts';

type Adapter = NonNullable<SystemDefinition['workload']>['adapter'];

needs();

function withAdapter(adapter: Adapter, more: Partial<SystemDefinition> = {}) {
  return defineSystem({
    services: { n1: IDLE },
    workload: { kind: 'set', adapter, clients: 1, timeoutMs: 200 },
    faults: [],
    finalRestart: false,
    durationMs: 1_000,
    timeoutMs: 2_000,
    ...more,
  });
}

const badInput = (text: RegExp) => ({ code: 'bad-input', message: expect.stringMatching(text) });

describe('an adapter that is a Linux program', () => {
  /** It keeps the set itself, and runs `third` in the place of its answer to the third value. */
  const inBash = (third: string): Adapter => ({
    command: [
      'bash',
      '-c',
      `say() { echo "{\\"id\\":$id,$1}"; }
      while read -r line; do
        [[ $line =~ \\"id\\":([0-9]+) ]] && id=\${BASH_REMATCH[1]}
        [[ $line =~ \\"v[0-9]+\\" ]] || { say "\\"result\\":[\${all#,}]"; continue; }
        all+=,$BASH_REMATCH
        if (( ++added == 3 )); then ${third}; else say '"result":null'; fi
      done`,
    ],
  });

  it.each([
    [`say '"error":"lost","notDone":false'`, 'unexplained error'],
    [`say '"error":"refused","notDone":true'`, 'rejected write'],
    [`say '"error":"the reply is for another key","wrong":true'`, 'wrong answer'],
    [`all=; say '"result":null,"error":null'`, 'read goes back'],
    // The answer comes after its timeout and after later answers, so only the timeout counts.
    [`(sleep 0.6; say '"error":"late","notDone":true') & true`, 'unexplained error'],
  ])('with %s ends with %s', async (third, ending) => {
    expect(await endings(withAdapter(inBash(third), { durationMs: 2_500 }), 1)).toEqual([ending]);
  });

  it.each([
    ['echo connected', /adapter bash printed a line that is not JSON.*: connected/],
    ['echo null', /no numeric `id`.*: null/],
    [`say '"result":null,"err":"x"'`, /unknown key `err`: \{"id":\d+,"result":null,"err":"x"\}/],
    [`say '"error":{}'`, /needs a string as `error`/],
    [`say '"notDone":false'`, /neither `result` nor `error`/],
    [`say '"result":null,"wrong":true'`, /has `wrong` without an `error`/],
    [`say '"result":null'; say '"result":null'`, /not that of an open request/],
    [`say '"unsupported":true'`, /has no function add/],
    ['echo oops >&2; exit 3', /ends with exit code 3, after printing:\s+oops/],
  ])('with %s is bad input', async (third, text) => {
    await expect(replay(withAdapter(inBash(third), { durationMs: 2_500 }), 1)).rejects.toMatchObject(badInput(text));
  });

  describe('with the optional functions', () => {
    needs('/usr/bin/python3');
    const KEYS = { kind: 'key-value', cas: false, delete: true, revisions: true, dump: true, leaseMs: 200 } as const;
    const LOG = { kind: 'log', partitions: 2, commit: true, trim: true } as const;

    it.each([
      [KEYS, 'none', 'passed'],
      [KEYS, 'redelivers', 'watch goes back'],
      [LOG, 'none', 'passed'],
    ])('case %#', async (kind, bug, ending) => {
      const adapter = { command: ['/usr/bin/python3', '-S', 'json-lines.py', 'adapter'] };
      const system = withAdapter(adapter, {
        root: new URL('../fixtures/replicated', import.meta.url),
        services: { n1: { command: ['/usr/bin/python3', '-S', 'json-lines.py', bug] } },
        workload: { ...kind, watch: true, fill: true, adapter, clients: 1, everyMs: 30 },
      });
      const prepared = await systemOf(system);
      const { result, subject } = await runOn(
        prepared,
        { ...prepared.draw(0), isBaseline: true },
        { recording: false },
      );
      expect(result.findings[0]?.site ?? result.verdict).toBe(ending);
      const done = subject.evidence.attempts.filter(({ outcome }) => outcome === 'ok').map(({ input }) => input.op);
      const own = kind === LOG ? ['commit', 'committed', 'trim', 'unwatch'] : ['delete', 'dump', 'lease', 'renew'];
      expect(done).toEqual(expect.arrayContaining([...own, 'watch', 'poll', 'fill']));
      if (bug === 'none') expect((await bootOnce('app', definitionOf(system)!, 0, () => {})).problem).toBe('');
    });
  });

  it('is blamed for a stall if it has stopped reading its requests', async () => {
    const hanging = withAdapter(inBash('sleep 999'));
    await expect(replay(hanging, 1)).rejects.toMatchObject(badInput(/has left its requests unread for/));
  });

  it('is asked to flush if it never answers', async () => {
    await expect(replay(withAdapter(IDLE), 1)).rejects.toMatchObject(badInput(/flushes stdout/));
  });
});

describe('a JavaScript adapter', () => {
  needs('openssl');
  const SET = 'const all = new Set(); export const add = ({ value }) => all.add(value), list = () => all;';

  it('moves to the real node for TLS, unless `runtime` forbids it, and replays there', async () => {
    const root = scratch({
      'adapter.mjs': `import { connect } from 'node:tls'; import { once } from 'node:events';
        const socket = connect(4433, 'n1', { rejectUnauthorized: false });
        await once(socket, 'secureConnect');
        console.log('talks to', socket.getPeerCertificate().subject.CN); ${SET}`,
    });
    const request = 'req -x509 -newkey ed25519 -nodes -keyout key.pem -out cert.pem -subj /CN=real';
    execFileSync('openssl', request.split(' '), { cwd: root, stdio: 'ignore' });
    const more = {
      root,
      services: { n1: { command: 'openssl s_server -www -key key.pem -cert cert.pem'.split(' ') } },
      bootMs: 200,
    };
    const entry = join(root, 'adapter.mjs');
    const system = await systemOf(withAdapter(entry, more));
    const [one, other] = [await runSeed(system, 1, false), await runSeed(system, 1, true)];
    expect(one.result).toMatchObject({ verdict: 'passed', findings: [], traceHash: other.result.traceHash });
    expect(one.subject.evidence.logs(1)).toContain('talks to real');
    const starts = vi.spyOn(ProgramsSubject.prototype, 'start');
    const kept = await systemOf(withAdapter(entry, more));
    expect([kept.digest, starts.mock.calls.length]).toEqual([system.digest, 0]);
    starts.mockRestore();
    await expect(replay(withAdapter({ entry, runtime: 'simulated' }, more), 1)).rejects.toThrow(
      'uses TLS to a Linux program',
    );
  });

  it.each([
    ['simulated', ''],
    ['real', "require('./one.node'); require('node:child_process').execSync('true');"],
  ])('finds linked packages above its root on the %s node', async (_, needsReal) => {
    const store = 'node_modules/.pnpm/client/node_modules';
    const above = scratch({
      'root/adapter.mjs': `import 'client'; ${SET}`,
      [`${store}/client/index.js`]: `require('wire'); ${needsReal}`,
      [`${store}/wire/index.js`]: '',
      'one.c': 'void *napi_register_module_v1(void *env, void *exports) { return exports; }',
    });
    execFileSync('cc', ['-shared', '-o', `${store}/client/one.node`, 'one.c'], { cwd: above });
    symlinkSync(join(above, store, 'client'), join(above, 'node_modules/client'));
    const root = join(above, 'root');
    expect(await endings(withAdapter(join(root, 'adapter.mjs'), { root }), 1)).toEqual(['passed']);
  });

  it('is loaded before the cluster boots', async () => {
    const services = { n1: { command: ['ls', '--ends-the-run-at-once'] } };
    await expect(
      replay(withAdapter(program("import 'absent'"), { services, bootMs: 60_000 }), 1),
    ).rejects.toMatchObject(badInput(/main.mjs cannot be loaded.*'absent'/));
  });

  it('reads the state of a node that is cut off, and knows when it has restarted', async () => {
    const adapter = program(
      `${SET} export const state = async ({ node, signal }) => (await fetch('http://' + node, { signal })).json();`,
    );
    const withDip = (dip: string) => {
      const entry =
        program(`let term = 0; setInterval(() => term++, 100); setTimeout(() => ${dip}, 1000); setTimeout(() => (term = 99), 1500);
        (await import('node:http')).createServer((_, out) => out.end(JSON.stringify({ term }))).listen(80)`);
      const strikes = [{ fault: 'net.partition', host: 'n1', atMs: 800, forMs: 1_000 }] as const;
      return withAdapter(adapter, {
        services: { n1: { entry, restart: 'always' } },
        state: 'adapter',
        strikes,
        logLines: { harmless: [/exits with 0/] },
        http: 'portable',
      });
    };
    expect(await endings(withDip('(term = 0)'), 1)).toEqual(['term never falls']);
    expect(await endings(withDip('process.exit()'), 1)).toEqual(['passed']);
  });
});
