import { afterAll, describe, expect, it } from 'vitest';
import { register } from '../../src/cluster/registry/registry.ts';
import { prepared } from '../../src/engine/systems/defined.ts';
import { defineSystem, replay } from '../../src/library/node.ts';
import { readBackOf } from '../../src/plan/facts/facts.ts';
import { ownScenarios } from '../../src/scenarios/selection/own-scenarios.ts';
import { readShelf } from '../../src/scenarios/selection/shelf.ts';
import { program } from '../programs/node/programs.ts';
import { planOn, resultOf } from '../support/on-call.ts';

/** n1 keeps a list of changes, and stores one when any of its PEERS answers. The other nodes pass requests on to it. */
const NODE = `import { appendFileSync, readFileSync } from 'node:fs';
  import { createServer } from 'node:http';
  import { hostname } from 'node:os';
  const { ROLE, PEERS } = process.env;
  const ask = async (node, url) => (await fetch('http://' + node + url, { signal: AbortSignal.timeout(300) })).json();
  async function answer(url) {
    if (url === '/state') return { role: ROLE };
    if (hostname() !== 'n1') return ask('n1', url);
    if (url !== '/' && PEERS) await Promise.any(PEERS.split(' ').map((node) => ask(node, '/state')));
    if (url !== '/') appendFileSync('/app/values', url.slice(1) + '\\n', { flush: true });
    return readFileSync('/app/values', 'utf8').split('\\n').slice(0, -1);
  }
  createServer(({ url }, response) =>
    answer(url).then((result) => response.end(JSON.stringify(result)), () => response.writeHead(503).end()),
  ).listen(80);`;

const ADAPTER = `const ask = async ({ node, signal }, line = '') => (await fetch('http://' + node + '/' + line, { signal })).json();
  const read = async (call) => (await ask(call)).map((value, offset) => ({ offset, value })).slice(call.from);
  export default {
    add: (call) => ask(call, call.value), list: (call) => ask(call),
    append: async (call) => (await ask(call, call.value)).length - 1, read, poll: read, watch() {}, unwatch() {},
    put: (call) => ask(call, call.key + '=' + call.value),
    get: async (call) => (await ask(call)).findLast((line) => line.startsWith(call.key + '='))?.split('=')[1] ?? null,
  };`;

const STATE = { port: 80, path: '/state', everyMs: 1_000, read: ({ json }: { json: object }) => json };

function systemOf(
  nodes: Record<string, Record<string, string>>,
  more: object = {},
  workload: object = {},
  source = NODE,
) {
  const entry = program(source);
  const services = Object.entries(nodes).map(([name, env]) => [name, { entry, env, files: { '/app/values': '' } }]);
  return defineSystem({
    services: Object.fromEntries(services),
    workload: { kind: 'set', adapter: program(ADAPTER), clients: 1, timeoutMs: 500, ...workload },
    faults: [],
    durationMs: 500,
    timeoutMs: 4_000,
    http: 'portable',
    ...more,
  });
}

afterAll(() => register());

describe('quorum-loss', { timeout: 120_000 }, () => {
  const follower = { ROLE: 'follower' };
  const learner = { ROLE: 'learner' };

  async function quorumLoss(...given: Parameters<typeof systemOf>) {
    register((await prepared(systemOf(...given)))!);
    const shelf = readShelf({ named: ['quorum-loss'], only: true }, () => {});
    return resultOf(ownScenarios(shelf).plan('quorum-loss', 'safe', 1));
  }

  it.each([
    ['n2 n3', ''],
    ['x1 x2', 'INV-WRITE-NEEDS-QUORUM'],
  ])('takes voters down, and not learners; the leader counts on %s', async (PEERS, expected) => {
    const nodes = { n1: { ROLE: 'leader', PEERS }, x1: learner, x2: learner, n2: follower, n3: follower };
    const { property, reason, course } = await quorumLoss(nodes, { state: STATE });
    expect([property, reason, course!.faults[0]!.hosts]).toEqual([expected, '', [3, 4]]);
  });

  it('takes controllers down, and brokers may go on only if the definition says so', async () => {
    const nodes = { n1: {}, n2: {}, c1: { ROLE: 'leader' }, c2: follower, c3: follower };
    const groups = {
      brokers: { nodes: ['n1', 'n2'] },
      controllers: { nodes: ['c1', 'c2', 'c3'], quorum: true, clients: false },
    };
    expect((await quorumLoss(nodes, { state: STATE, groups })).property).toBe('INV-WRITE-NEEDS-QUORUM');
    const { verdict, course, restsOn, facts } = await quorumLoss(nodes, {
      state: STATE,
      groups,
      writesNeedQuorum: false,
    });
    expect([verdict, course!.faults[0]!.hosts]).toEqual(['passed', [3, 4]]);
    expect(course!.checked).not.toContain('INV-WRITE-NEEDS-QUORUM');
    expect(restsOn!.join()).toContain('INV-WRITE-NEEDS-QUORUM was not checked');
    expect(readBackOf({ facts })).toEqual({ proved: 2, members: 2, excused: [] });
  });
});

describe('a restore from a backup', { timeout: 120_000 }, () => {
  const APPROVE = 'approve --what data-loss --by CTO';
  const COPY = 'scp /root/values n1:/app/values; ssh n1 "sync; systemctl start n1"';
  const RESTORE = `${APPROVE}; ${COPY}`;

  async function restored(script: string, loss = 'true', workload: object = {}) {
    const yaml = `${loss && `loses_data: ${loss}`}
prepare: [{id: back-up, run: 'sleep 1; scp n1:/app/values /root/values'}]
inject:
  - {label: wipe, fault: operator.mistake, target: n1, on: {mark: prepared, after: 2s}, params: {script: 'systemctl stop n1; rm /app/values'}}
operator: {start: 6s, reaction: 1s}
recovered: {within: 40s}
resolve: [{id: restore, run: '${script}'}]`;
    return resultOf(await planOn(systemOf({ n1: {} }, {}, workload), yaml));
  }

  it.each([{ kind: 'set' }, { kind: 'log', watch: true }, { kind: 'key-value', cas: false }])(
    'may lose the writes after the backup: %j',
    async (workload) => {
      const { verdict, findings, restsOn } = await restored(RESTORE, 'true', workload);
      expect([verdict, findings]).toEqual(['passed', []]);
      expect(restsOn!.join()).toMatch(/The writes from 2\.\d+ s to the restore at/);
    },
  );

  const SHORTENED = `head -n 5 /root/values > /root/few; mv /root/few /root/values; ${RESTORE}`;
  const TWICE = `${RESTORE}; sleep 2; ssh n1 systemctl stop n1; ${COPY}`;
  it.each([
    ['without an approval', 'lost', COPY, 'true'],
    ['with a late one', 'lost', `${COPY}; sleep 1; ${APPROVE}; sleep 1`, 'true'],
    ['without loses_data', 'lost', RESTORE, ''],
    ['that lacks earlier writes', 'lost', SHORTENED, 'true'],
    ['whose loss is approved too', 'passed', SHORTENED, '{last: 10s}'],
    ['that has a hole', 'lost', `sed -i 2d /root/values; ${RESTORE}`, '{last: 10s}'],
    ['that is older than approved', 'lost', RESTORE, '{last: 500ms}'],
    ['after which writes are lost again', 'lost', TWICE, 'true'],
    ['within the named step', 'passed', TWICE, '{backup: back-up, restore: restore}'],
  ])('%s: %s', async (_, expected, script, loss) => {
    const { verdict, findings } = await restored(script, loss);
    expect(findings[0]?.site ?? verdict).toBe(expected);
  });

  it.each([
    ['{backup: backup}', 'step backup is not known'],
    ['{backup: back-up, last: 1s}', 'has both backup and last'],
  ])('loses_data: %s is bad input', async (loss, text) => {
    await expect(restored(RESTORE, loss)).rejects.toThrow(text);
  });
});

it.each([
  ['3s', 'passed', ''],
  ['10m', 'inconclusive', 'required events that did not take place: the fault second'],
])('a scenario needs its second action, which waits %s', { timeout: 120_000 }, async (after, verdict, pending) => {
  const yaml = `inject:
  - {label: first, fault: action.compact, target: n1}
  - {label: second, fault: action.compact, target: [n1], on: {mark: 'struck:first', after: ${after}}}
fault_phase: 8s`;
  const adapter = program(ADAPTER.replace('export default {', '$& actions: { compact() {} },'));
  const system = systemOf({ n1: {} }, { faults: ['action.compact'] }, { adapter });
  expect(await resultOf(await planOn(system, yaml))).toMatchObject({ verdict, pending });
});

describe('a node that meets damage', { timeout: 120_000 }, () => {
  const strikes = [{ fault: 'disk.bit-rot', host: 'n3', atMs: 300 }];
  it.each([
    ["throw new Error('checksum')", false, 'passed'],
    ["throw new Error('checksum')", true, 'checksum'],
    ['await new Promise(() => setInterval(() => {}, 1_000))', true, 'n3 answers no client'],
    ['{}', true, 'passed'],
  ])('and does `%s`, with repairs: %s', async (reaction, repairs, expected) => {
    const source = `appendFileSync('own', 'x'.repeat(4096), { flush: true });
      if (/[^x]/.test(readFileSync('own', 'latin1'))) ${reaction};
      ${NODE}`;
    const system = systemOf({ n1: {}, n2: {}, n3: {} }, { strikes, damage: { repairs, files: /own/ } }, {}, source);
    const { verdict, reason } = await replay(system, 1);
    expect(verdict === 'failed' ? reason : verdict).toContain(expected);
  });
});
