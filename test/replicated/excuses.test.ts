/** Each kind of excuse meets each kind of second bug. Only the bug that the excuse is about may pass. */
import { describe, expect, it } from 'vitest';
import { systemOf } from '../../src/commands/explore/seeds.ts';
import { defineSystem } from '../../src/library/node.ts';
import { SPARES_CRASH } from '../../src/plan/losses.ts';
import { runOn } from '../../src/system/prepare/system.ts';

const fixture = (name: string): URL => new URL(`../fixtures/replicated/excuses/${name}`, import.meta.url);

const kindOf = (name: string) => (name === 'rot' ? 'disk.bit-rot' : (`action.${name}` as const));

const HOSTS = ['n1', 'n2', 'n3', 'exporter'];

const KNOWN = 'Error: known';

/** The steps that lead to each excuse, and how such a run ends without a second bug. */
const EXCUSES: [string, string[], string][] = [
  ['an accepted crash of a node', ['known n1'], KNOWN],
  ['an accepted crash of the exporter', ['exporterOnce n2'], KNOWN],
  ['an exporter that crashes at each start', ['exporterLoop n2'], KNOWN],
  ['a harmless crash', ['harmless n1'], 'passed'],
  ['a crash of a removed node', ['remove n3', 'known n3'], 'passed'],
  ['a crash of a damaged node', ['rot n3', 'known n3'], 'passed'],
  ['a crash after a removal without an answer', ['loseAnswers n3', 'remove n3', 'known n3'], 'inconclusive'],
];

const BUGS: [string, string[], RegExp][] = [
  ['a stall', ['stalls n1'], /^no-progress$/],
  ['lost data', ['loses n1'], /^lost/],
  ['a malformed answer', ['garbles n1'], /^malformed answer$/],
  ['another crash', ['second n2'], /^Error: second$/],
];

const CRASHES: [string, string[], string][] = [
  ['while it is added', ['diesOnJoin n3', 'remove n3', 'add n3'], 'Error: second'],
  ['after an addition without an answer', ['remove n3', 'loseAnswers n3', 'add n3', 'second n3'], 'Error: second'],
  ['after an addition that was rejected', ['remove n3', 'rejects n3', 'add n3', 'second n3'], 'inconclusive'],
  ['of a programming error after that', ['remove n3', 'rejects n3', 'add n3', 'slips n3'], 'TypeError: slip'],
  ['as it did before a rejected addition', ['remove n3', 'known n3', 'rejects n3', 'add n3', 'known n3'], 'passed'],
  [
    'after an addition and a removal without answers',
    ['remove n3', 'loseAnswers n3', 'add n3', 'remove n3', 'second n3'],
    'inconclusive',
  ],
  ['as it did before it was added', ['remove n3', 'known n3', 'loseAnswers n3', 'add n3', 'known n3'], 'passed'],
  [
    'of a programming error, as before it was added',
    ['remove n3', 'slips n3', 'loseAnswers n3', 'add n3', 'slips n3'],
    'TypeError: slip',
  ],
  ['of its removal', ['diesOnRemoval n3', 'remove n3'], 'passed'],
  ['during a removal that it rejects', ['diesOnRemoval n3', 'rejects n1', 'remove n3'], KNOWN],
  ['at each start', ['loop n1'], KNOWN],
];

const ACTIONS = new Set(
  [...EXCUSES, ...BUGS, ...CRASHES].flatMap(([, steps]) => steps.map((step) => step.split(' ')[0])),
);

const system = await systemOf(
  defineSystem({
    services: Object.fromEntries(
      HOSTS.map((name) => [name, { entry: fixture('node.mjs'), args: [name], restartMs: 300 }]),
    ),
    nodes: ['n1', 'n2', 'n3'],
    // The bug that loses data must get as far as the final reads.
    workload: {
      kind: 'set',
      allow: ['read goes back'],
      adapter: fixture('adapter.mjs'),
      clients: 1,
      everyMs: 500,
      timeoutMs: 300,
    },
    faults: [...ACTIONS, 'knownLate'].map(kindOf),
    damage: { nodes: 2, files: /own/ },
    logLines: { harmless: [/on purpose/] },
    ready: 'first-write',
    durationMs: 2_000,
    timeoutMs: 3_000,
  }),
);

/** Runs actions such as `remove n3` one after the other, and goes on after crashes as behind an accepted one. */
async function resultOf(steps: readonly string[], recording = false) {
  const drawn = system.draw(1);
  const faults = steps.map((step, at) => {
    const [name, node] = step.split(' ');
    return {
      label: `step-${at}`,
      kind: kindOf(name),
      trigger: { kind: 'at', atUs: 100_000 + at * 450_000 },
      target: { kind: 'hosts', hosts: [HOSTS.indexOf(node)] },
      durationUs: 0,
      params: name === 'rot' ? { zone: 'data' } : {},
    } as const;
  });
  return runOn(system, { ...drawn, faults, settings: { [SPARES_CRASH]: 1 } }, { recording });
}

/** The errors of the crashes and the other checks that have failed, or else the verdict. */
async function endOf(steps: readonly string[]): Promise<string[]> {
  const { findings, verdict } = (await resultOf(steps)).result;
  const names = findings.map(({ site, args }) => String(args['error'] ?? site));
  return names.length === 0 ? [verdict] : [...new Set(names)];
}

describe.each(EXCUSES)('%s', (_, steps, alone) => {
  it('causes no other finding', async () => {
    expect(await endOf(steps)).toEqual([alone]);
  });

  it.each(BUGS)('does not hide %s', async (_bug, more, finding) => {
    expect(await endOf([...steps, ...more])).toContainEqual(expect.stringMatching(finding));
  });
});

it.each(CRASHES)('a node that crashes %s', async (_, steps, end) => {
  expect(await endOf(steps)).toEqual([end]);
});

it('a crash during the wait for a write gives the cluster its time anew, and does not cover the stall', async () => {
  const [stall, crash] = (await resultOf(['knownLate n1', 'stalls n1'])).result.findings;
  const [without] = (await resultOf(['stalls n1'])).result.findings;
  expect([stall.site, crash.args['error']]).toEqual(['no-progress', KNOWN]);
  expect(stall.atUs).toBeGreaterThan(without.atUs + 1_000_000);
});

it.each([
  ['n2', 'passed'],
  ['exporter', 'inconclusive'],
])('a stall after damage to n3 and %s has the verdict %s', async (host, verdict) => {
  expect(await endOf(['rot n3', `rot ${host}`, 'stalls n1'])).toEqual([verdict]);
});

it('the trace names the finding, the evidence, and the hosts and the time that it covers', async () => {
  const { records, result } = await resultOf(['loseAnswers n3', 'remove n3', 'known n3'], true);
  expect(result.pending).toBe(`n3 ended with ${KNOWN}, and the run cannot tell whether n3 was a member then`);
  expect(records.map(({ text }) => text)).toContainEqual(
    expect.stringMatching(
      /^undecided: n3 ended with Error: known \(on a damaged or removed node; covers n3 at 1\.\d+ s\)$/,
    ),
  );
});
