import { afterAll, describe, expect, it } from 'vitest';
import { register } from '../../src/cluster/registry/registry.ts';
import { prepared } from '../../src/engine/systems/defined.ts';
import { defineSystem, replay } from '../../src/library/node.ts';
import { incidentNotes } from '../../src/report/incident-notes.ts';
import { ownScenarios } from '../../src/scenarios/selection/own-scenarios.ts';
import { readShelf } from '../../src/scenarios/selection/shelf.ts';
import { program } from '../programs/node/programs.ts';
import { resultOf } from '../support/on-call.ts';

/** n1 keeps a set. The arguments say what a node does with a request in its first life, and in later ones. */
const NODE = `import { appendFileSync, existsSync, readFileSync } from 'node:fs';
  import { createServer } from 'node:http';
  const mode = process.argv[existsSync('set') ? 3 : 2];
  appendFileSync('set', '', { flush: true });
  if (mode === 'exits') process.exit(0);
  createServer(async ({ url }, response) => {
    if (mode === 'refuses') response.writeHead(503).end();
    if (mode === 'closes') response.destroy();
    if (mode === 'forwards') response.end(await (await fetch('http://n1' + url)).text());
    if (mode !== 'stores') return;
    appendFileSync('set', url, { flush: true });
    response.end(readFileSync('set'));
  }).listen(80);`;

const ADAPTER = `async function ask({ node, signal, value = '' }) {
    const response = await fetch('http://' + node + '/' + value, { signal });
    if (!response.ok) throw new Error('not the leader');
    return (await response.text()).split('/').filter(Boolean);
  }
  export default { add: ask, list: ask };`;

function cluster(followers: string, n3Later: string, more: object = {}, adapter = ADAPTER) {
  const entry = program(NODE);
  const node = (...args: string[]) => ({ entry, args });
  return defineSystem({
    services: { n1: node('stores', 'stores'), n2: node(followers, followers), n3: node(followers, n3Later) },
    workload: { kind: 'set', adapter: program(adapter), clients: 1, timeoutMs: 300 },
    faults: [],
    durationMs: 500,
    timeoutMs: 4_000,
    http: 'portable',
    ...more,
  });
}

it.each([
  ['refuses', 'refuses', {}, 'passed'],
  ['closes', 'closes', {}, 'passed'],
  ['forwards', 'forwards', {}, 'passed'],
  ['refuses', 'hangs', {}, 'n3 answers no client'],
  ['forwards', 'refuses', {}, 'n3 serves no client'],
  ['refuses', 'hangs', { passive: ['n3'] }, 'passed'],
])('if a follower %s, and after a restart n3 %s, with %j: %s', async (followers, later, more, expected) => {
  const { verdict, reason } = await replay(cluster(followers, later, more), 1);
  expect(verdict === 'failed' ? reason : verdict).toContain(expected);
});

it.each([
  ['refuses', ADAPTER.replace('not the leader', 'timed out waiting for a leader'), 'passed'],
  [
    'hangs',
    ADAPTER.replace('{ signal })', '{ signal: AbortSignal.timeout(100) }).catch(() => ({}))'),
    'n3 answers no client',
  ],
])('the wording of an error does not decide about a node that %s', async (later, adapter, expected) => {
  const { verdict, reason } = await replay(cluster('refuses', later, {}, adapter), 1);
  expect(verdict === 'failed' ? reason : verdict).toContain(expected);
});

it('a client library that turns to other nodes does not hide one that has exited', async () => {
  const { reason } = await replay(cluster('refuses', 'exits', {}, ADAPTER.replace('+ node +', "+ 'n1' +")), 1);
  expect(reason).toContain('n3 has exited');
});

describe('an incident on a system without state', () => {
  afterAll(() => register());
  const shelf = () => readShelf({ named: ['slow-disk'], only: true }, () => {});

  async function incidentOn(later: string) {
    register((await prepared(cluster('refuses', later, { startTime: '2030-06-01T00:00:00Z' })))!);
    const plan = ownScenarios(shelf()).plan('slow-disk', 'safe', 1);
    // This leader is never replaced, so it must stay faster than the client's timeout.
    return resultOf({ ...plan, faults: plan.faults.map((fault) => ({ ...fault, params: { factorPermille: 2_000 } })) });
  }

  it("runs on that system at the system's time, and says what it could not do", async () => {
    const { plan, verdict, restsOn, course } = await incidentOn('refuses');
    expect([plan.system, plan.startWallMs, verdict]).toEqual(['app', Date.UTC(2030, 5), 'passed']);
    expect(course!.faults.map(({ hosts }) => hosts)).toEqual([[1], [0]]);
    expect(restsOn!.join()).toMatch(/the leader is not known.*were not checked/);
  });

  it('says that a failure comes without the incident too', async () => {
    expect(incidentNotes(await incidentOn('hangs')).join()).toMatch(/does not need the incident.*leader is not known/);
  });

  it('is rejected for any system on which incidents cannot run', async () => {
    const { own: _, ...likeProtocol } = (await prepared(cluster('refuses', 'refuses')))!;
    register(likeProtocol);
    expect(shelf).toThrow('slow-disk cannot run on app');
    register({ ...likeProtocol, hasWorkload: false });
    expect(shelf).toThrow('slow-disk cannot run on app');
  });
});
