import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { register } from '../../src/cluster/registry/registry.ts';
import { type RepairControl, repairReasons } from '../../src/commands/gate/repair-controls.ts';
import { prepared } from '../../src/engine/systems/defined.ts';
import { defineSystem } from '../../src/library/node.ts';
import { ownScenarios } from '../../src/scenarios/selection/own-scenarios.ts';
import { readShelf } from '../../src/scenarios/selection/shelf.ts';
import { program } from '../programs/node/programs.ts';
import { inProcess } from '../support/in-process.ts';
import { planOn, resultOf, shellOn } from '../support/on-call.ts';
import { userProject } from '../support/user-project.ts';

/** A set that syncs each value. With STUCK, it refuses writes after each restart until it is asked to repair itself. */
const SERVER = `import fs from 'node:fs';
  import { createServer } from 'node:http';
  import { buffer } from 'node:stream/consumers';
  const journal = fs.openSync('journal', 'a+');
  fs.fsyncSync(fs.openSync('.'));
  const values = fs.readFileSync('journal', 'utf8').match(/v\\d+(?=;)/g) ?? [];
  const BYTES = Buffer.from(Array.from({ length: 256 }, (_, at) => 255 - at));
  let isStuck = values.length > 0 && fs.existsSync('stuck');
  createServer(async (request, response) => {
    const [, op, value] = request.url.split('/');
    if (op === 'bytes') return response.end(BYTES);
    if (op === 'compare') return response.end(String(BYTES.equals(await buffer(request))));
    if (op === 'trap') fs.writeFileSync('stuck', '');
    if (op === 'repair' && isStuck) fs.rmSync('stuck'), (isStuck = false);
    if (op === 'add' && isStuck) return response.writeHead(503).end('the applier is stuck');
    if (op === 'add') fs.writeSync(journal, ' ' + value + ';'), fs.fsyncSync(journal), values.push(value);
    response.end(JSON.stringify(op === 'list' ? values : null));
  }).listen(80, () => console.log('listening with ' + values.length));`;

const ADAPTER = `const call = async ({ node, signal }, path) => (await fetch('http://' + node + '/' + path, { signal })).json();
  export const add = (request) => call(request, 'add/' + request.value);
  export const list = (request) => call(request, 'list');`;

const SETTINGS = { ready: 'first-write', durationMs: 500, timeoutMs: 4_000, http: 'portable' } as const;
const WORKLOAD = { kind: 'set', clients: 1, everyMs: 200, timeoutMs: 500 } as const;

const store = () =>
  defineSystem({
    name: 'store',
    services: { n1: { entry: program(SERVER) } },
    workload: { ...WORKLOAD, adapter: program(ADAPTER) },
    ...SETTINGS,
  });

const TRAP = 'prepare: [{id: trap, run: curl -fsS n1/trap}]';
const crash = (more = '') => `inject: [{label: kill, fault: process.crash, target: n1, at: 2s${more}}]`;
const repair = (operator = 'start: 3s') => `operator: {reaction: 0s, ${operator}}
recovered: {within: 10s}
resolve: [{id: repair, run: 'curl -fsS n1/repair'}]`;

const run = async (...lines: string[]) => resultOf(await planOn(store(), lines.join('\n')));

afterAll(() => register());

describe('a scenario with repairing steps', () => {
  it('passes if they were needed', async () => {
    expect(await run(TRAP, crash(), repair())).toMatchObject({ verdict: 'passed' });
  });

  it('is inconclusive if the cluster has healed by itself, unless it only rehearses them', async () => {
    const healed = await run(crash(), repair());
    expect(healed).toMatchObject({ verdict: 'inconclusive', pending: expect.stringContaining('recovered by itself') });
    expect(await run(crash(), repair(), 'heals_alone: a rehearsal')).toMatchObject({ verdict: 'passed' });
  });

  it('still fails if needless steps do harm', async () => {
    const harm = repair().replace('curl -fsS n1/repair', 'ssh n1 systemctl stop n1');
    expect(await run(crash(), harm)).toMatchObject({ verdict: 'failed', property: 'INV-RECOVERS' });
  });

  it('is inconclusive unless its requirement holds when the operator begins', async () => {
    const lacking = await run(TRAP, crash(), repair('start: 3s, requires: node-down'));
    expect(lacking).toMatchObject({ verdict: 'inconclusive', pending: expect.stringContaining('requires node-down') });
    expect((await run(TRAP, crash(), repair('start: 3s, requires: quorum-lost'))).verdict).toBe('inconclusive');
    expect((await run(TRAP, crash(), repair('start: 8s, requires: quorum-lost'))).verdict).toBe('passed');
  });

  it('does not pass a gate whose run without them has no verdict', async () => {
    const plan = await planOn(store(), [TRAP, crash(), repair()].join('\n'));
    const rules = (...controls: RepairControl[]) => repairReasons([plan, plan], [{ controls }]).map(({ rule }) => rule);
    expect(rules()).toEqual(['repair-not-shown']);
    expect(rules({ place: 0, verdict: 'inconclusive', reason: 'hung' })).toEqual(['repair-not-shown']);
    expect(rules({ place: 0, verdict: 'failed', reason: '' })).toEqual([]);
  });
});

it('keeps a crashed process down for the time that its scenario gives', async () => {
  const look = "diagnose: [{id: look, run: '! curl -fsS n1/list'}]\noperator: {start: 4s, requires: node-down}";
  expect(await run(crash(', for: 3s'), look)).toMatchObject({ verdict: 'passed' });
  expect(await run(crash(), look)).toMatchObject({ verdict: 'failed', property: 'INV-STEP-AS-EXPECTED' });
});

it('waits for no operator who only prepares', async () => {
  const { verdict, virtualUs } = await run("prepare: [{id: look, run: 'curl -fsS n1/list'}]", crash());
  expect([verdict, virtualUs < 60_000_000]).toEqual(['passed', true]);
});

it('prints nothing in the name of a program that it crashes', async () => {
  const look = "diagnose: [{id: look, run: 'ssh n1 journalctl'}]\noperator: {start: 4s}";
  const [journal] = (await run(crash(), look)).commands;
  expect(journal.stdout).toContain('listening');
  expect(journal.stdout).not.toContain('panic');
});

it.each([
  ['cluster: {replicas: 3}', /cluster.*store ignores this key/],
  ['operator: {start: 1s}', /operator.*has no steps/],
  ['diagnose: [{id: look, run: date, not_load_bearing: x}]', /not_load_bearing.*only on a step under resolve/],
])('rejects %s, which would have no effect', async (line, message) => {
  await expect(planOn(store(), `${crash()}\n${line}`)).rejects.toThrow(message);
});

it('passes every byte through curl, in both directions', async () => {
  const shell = await shellOn(store());
  const script = `curl -fsS n1/bytes -o a -w '%{size_download} '; curl -fsS n1/compare --data-binary @a
    curl -fsS n1/bytes | curl -fsS n1/compare --data-binary @-`;
  expect(shell(script).stdout).toBe('256 truetrue');
});

it('tears the writes of a single node', async () => {
  register((await prepared(store()))!);
  const plan = ownScenarios(readShelf({ named: ['torn-writes'], only: true }, () => {})).plan('torn-writes', 'safe', 1);
  expect(await resultOf(plan)).toMatchObject({ verdict: 'passed', faultsFired: ['leader', 'all', 'at-risk'] });
});

describe('in a project', () => {
  const scenario = (id: string, ...lines: string[]) => ({
    [`scenarios/store/${id}.yaml`]: [`id: ${id}`, ...lines].join('\n'),
  });
  const project = (operations = '{}') =>
    userProject({
      'server.mjs': SERVER,
      'adapter.mjs': ADAPTER,
      'firedrill.config.mjs': `import { defineSystem } from 'firedrill/node';
        const entry = new URL('./server.mjs', import.meta.url);
        export default defineSystem({ name: 'store', services: { n1: { entry } }, operations: ${operations},
          workload: { ...${JSON.stringify(WORKLOAD)}, adapter: new URL('./adapter.mjs', import.meta.url) }, ...${JSON.stringify(SETTINGS)} });`,
      ...scenario('needed', TRAP, crash(), repair()),
      // The node is still down when the operator begins, and comes back without any help.
      ...scenario('needless', crash(', for: 2s'), repair().replace('curl -fsS n1/repair', 'echo done')),
      ...scenario('noisy', crash(), 'operator: {start: 3s}', 'diagnose: [{id: look, run: seq 9000; curl -fsS n1:9}]'),
      ...scenario('one', crash(), 'operator: {start: 3s}', "diagnose: [{id: first, run: 'false'}]"),
      ...scenario('two', crash(), 'operator: {start: 3s}', "diagnose: [{id: second, run: 'false'}]"),
      'steps.yaml': 'version: 1\nname: x\nscenarios: {names: [one, two], seeds: 1}\n',
      'noisy.yaml': 'version: 1\nname: x\nscenarios: {names: [noisy], seeds: 1}\n',
      'needed.yaml': 'version: 1\nname: x\nscenarios: {names: [needed], seeds: 1}\n',
      'needless.yaml': 'version: 1\nname: x\nscenarios: {names: [needless], seeds: 1}\n',
    });
  const gate = (policy: string) => inProcess(project(), 'gate', '--policy', policy, '--commit', 'a', '--jobs', '1');

  it('a gate passes only the scenario that fails without its repair', async () => {
    const needed = await gate('needed.yaml');
    expect(needed.code, needed.out).toBe(0);
    const needless = await gate('needless.yaml');
    expect([needless.code, needless.out]).toEqual([
      1,
      expect.stringMatching(/needless also recovers without its steps/),
    ]);
  });

  it('a failed step shows the end of its output', async () => {
    const { out } = await inProcess(project(), 'run', 'noisy', '--seed', '1', '--jobs', '1');
    expect(out.replace(/\s+/g, ' ')).toContain('its output ends with: 9000 \u21b5 curl: (7)');
  });

  it('a gate lists different failed steps apart, each with its own hash, and names each once', async () => {
    const { out } = await gate('steps.yaml');
    const headlines = [...out.matchAll(/^FAILED +(.*)/gm)].map(([, text]) => text.match(/"\w+"/g));
    expect(headlines.sort(), out).toEqual([['"first"'], ['"second"']]);
    expect(new Set(out.match(/^Run +\w{8}/gm)).size).toBe(2);
  });

  it('a gate gives its verdict before it explains a failure', async () => {
    const { err } = await gate('noisy.yaml');
    expect(err).toContain('gate: the verdict is FAILED, because a run has failed');
  });

  it("a run that passes shows and keeps the nodes' logs", async () => {
    const folder = project();
    const { code, out } = await inProcess(folder, ...'run needed --seed 1 --jobs 1 --logs --keep-logs logs'.split(' '));
    const course = /n1 +\| listening with 0\n.*process\.crash.*n1 +\| listening with [1-9]/s;
    expect([code, out]).toEqual([0, expect.stringMatching(course)]);
    expect(readFileSync(join(folder, 'logs/needed-safe-intended-1/n1.log'), 'utf8')).toMatch(course);
  });

  it("init writes the project's scenarios and its upgrade into the policy", async () => {
    const folder = project("{ releases: { 'v1.2': entry } }");
    await inProcess(folder, 'init', '--ci', 'none');
    const policy = readFileSync(join(folder, 'firedrill.gate.yaml'), 'utf8');
    expect(policy).toMatch(/names: \[.*disk-full, needed, needless, noisy, one, two]/);
    expect(policy).toContain('\nupgrade: {from: "v1.2", rollback: true}');
  });
});
