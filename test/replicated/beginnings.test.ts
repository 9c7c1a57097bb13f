/** Explanations say when a failure began, and what the restart at that time did to the files. */

import { describe, expect, it } from 'vitest';
import { runSeed, systemOf } from '../../src/commands/explore/seeds.ts';
import type { Attempt, WorkloadInput } from '../../src/engine/histories/workloads/attempt.ts';
import { checkReplicas } from '../../src/engine/histories/workloads/replicas.ts';
import { runSystem } from '../../src/engine/run.ts';
import type { Host } from '../../src/library/firedrill.ts';
import { defineSystem } from '../../src/library/node.ts';
import { wantFormerNames } from '../../src/plan/former-names/wanted.ts';
import type { FaultPlan } from '../../src/plan/plan.ts';
import { listingsOf } from '../../src/replicated/explain/listings/account.ts';
import { explainRun } from '../../src/report/explain/explain.ts';
import { explanationLines } from '../../src/report/explanation.ts';
import { compiled, needs } from '../programs/linux/kit.ts';
import { kvStore } from '../programs/linux/kv-store.ts';
import { keyValue, serverOf, storeSystem } from './stores.ts';

// Some cases match the names that earlier releases have stored.
wantFormerNames();

const faultAt = (kind: string, atUs: number): FaultPlan => ({
  label: `at-${atUs}`,
  kind,
  trigger: { kind: 'at', atUs },
  target: { kind: 'hosts', hosts: [0] },
  durationUs: 0,
  params: {},
});

describe('replicas that differ', () => {
  type Row = [node: string, input: WorkloadInput, output?: unknown];
  const put = (value: string): Row => ['n1', { op: 'put', key: 'k1', value }];
  const dumps = (...data: object[]): Row[] =>
    data.map((each, at) => [`n${at + 1}`, { op: 'dump' }, Object.entries(each)]);
  const courseOf = (...rows: Row[]) => anomalyOf(...rows).course!;
  function anomalyOf(...rows: Row[]) {
    const history = rows.map(([node, input, output = null], at): Attempt => {
      const times = { callSeq: 2 * at, returnSeq: 2 * at + 1, callUs: 10 * at, returnUs: 10 * at + 1 };
      return { client: 3, node, input, output, outcome: 'ok', isFinal: at >= rows.length - 2, ...times };
    });
    return checkReplicas(history)!;
  }

  it('show where long values differ', () => {
    const start = 'v100, '.repeat(30);
    expect(anomalyOf(...dumps({ list: `${start}v7` }, { list: `${start}v7, v8` })).text).toBe(
      'list is ...v100, v100, v100, v7 on n1 and ...v100, v100, v100, v7, v8 on n2 (1 of 1 items differ)',
    );
  });

  it('are dated by the oldest write that one of them lacks', () => {
    const differing = dumps({ k1: 'v103' }, { k1: 'v101' });
    const { fromUs, untilUs, facts } = courseOf(put('v101'), put('v102'), put('v103'), ...differing, ...differing);
    expect([fromUs, untilUs]).toEqual([10, 41]);
    expect(facts[1]!.text).toMatch(/^put k1 = v102 .* dump of n2 is known to lack/);
  });

  it('are dated by their last equal dumps', () => {
    expect(courseOf(...dumps({ sum: 'a' }, { sum: 'a' }), ...dumps({ sum: 'a' }, { sum: 'b' }))).toMatchObject({
      fromUs: 11,
      untilUs: 31,
    });
  });

  it('do not blame the node that has applied a delete', () => {
    const { facts } = courseOf(put('v101'), ['n1', { op: 'delete', key: 'k1' }], ...dumps({}, { k1: 'v101' }));
    expect(facts[1]!.text).toMatch(/^delete k1 .* dump of n2/);
  });

  it('name a power loss before the first comparison, and claim no earlier beginning', async () => {
    let data = keyValue();
    let lives = 0;
    const node = (isHit: boolean) => (host: Host) => {
      if (isHit) lives++;
      const sum = isHit && lives > 1 ? 'b' : 'a';
      return serverOf(host, (input) => (input.op === 'dump' ? { sum } : data(input)));
    };
    const strikes = [{ fault: 'host.power-loss', host: 'n2', atMs: 1_000 }];
    const more = { services: { n1: node(false), n2: node(true) }, faults: [], strikes, finalRestart: false };
    const system = await systemOf(storeSystem({ kind: 'key-value', dump: true }, '', more));
    // The run without faults has used both.
    data = keyValue();
    lives = 0;
    const recorded = await runSeed(system, 1, true);
    expect(recorded.result.findings[0]!.args).toMatchObject({
      circumstance: 'across a power loss',
      formerCircumstance: 'without a restart',
    });
    expect(explanationLines(explainRun(system, recorded)!).join('\n')).toMatch(
      /power-loss.*already differ when they are first compared/s,
    );
  });
});

describe('a Linux program that restarts twice', () => {
  needs('/usr/bin/python3');
  const root = new URL('../fixtures/replicated/', import.meta.url);
  async function explained(bug: string, ending: string) {
    const system = await systemOf(
      defineSystem({
        root,
        services: { n1: { command: ['/usr/bin/python3', '-S', 'restarting-store.py', bug] } },
        workload: { kind: 'set', adapter: new URL('forgetful-adapter.mjs', root), clients: 1, burstMax: 0 },
        faults: ['host.power-loss', 'process.crash'],
        bootMs: 200,
        durationMs: 4_000,
        timeoutMs: 2_000,
      }),
    );
    const faults = [faultAt('host.power-loss', 600_000), faultAt(ending, 3_600_000)];
    const plan = { ...system.draw(1), faults, settings: { fileSystem: 'posix', unsynced: 'lost' } };
    const recorded = runSystem(system, plan, { recording: true }).outcome();
    const explanation = explainRun(system, recorded)!;
    return {
      text: explanationLines(explanation).join('\n'),
      files: listingsOf(system, recorded, explanation)!
        .find(({ kind }) => kind === 'calls')!
        .lines.join('\n'),
    };
  }

  it('has an outage that is told from the last write, without the loss that it got over', async () => {
    const { text } = await explained('cut', 'process.crash');
    expect(text).toMatch(/^.+\nThe last write was acknowledged at 3\.\d+ s\./);
    expect(text).toMatch(/<- the last write.*process.crash.*truncates \/app\/set .* discards \d+ acknowledged/s);
    expect(text).not.toMatch(/hint|fault host.power-loss|life 2/);
  });

  it('loses a rename, which is told with the write to the old file and the right recovery', async () => {
    const { text, files } = await explained('rename', 'host.power-loss');
    expect(text).toMatch(/renames \/app\/new.*used to be \/app\/set.*"recovered the set in life 3"/s);
    expect(text).not.toContain('life 2');
    expect(files).toMatch(/renames new to set.*sync the file that used to be set.*a power loss undoes the rename/s);
  });
});

describe('a run with many crash points', () => {
  const root = compiled({ store: ['-g', '-DSKIPS=4', 'kv.c'], adapter: ['kv-adapter.c'] });

  it('shows few of them, each with its site and its chosen state, and nothing as random', async () => {
    const system = await systemOf(defineSystem({ ...kvStore(root, 'store'), durationMs: 6_000 }));
    const sweep = { ...faultAt('host.crash-points', 0), params: { hits: 12, within: 8, only: 'power' } };
    const first = runSystem(system, { ...system.draw(1), faults: [sweep] }, { recording: true }).outcome();
    const hits = first.result.plan.faults.filter(({ params }) => params['site']);
    expect(hits.length).toBeGreaterThan(3);
    // A shrunk plan lists the fate of each sector, also where a hit has chosen it.
    const decisions = hits.map(({ label, params }) => ({
      atUs: Number(params['time']),
      decision: {
        kind: 'sector',
        cause: 'power-loss',
        label,
        host: 0,
        file: 'log',
        sector: 0,
        version: 1,
        fate: 'torn',
      } as const,
    }));
    const result = { ...first.result, plan: { ...first.result.plan, decisions: [] } };
    const text = explanationLines(explainRun(system, { ...first, result, decisions })!).join('\n');
    expect(text.match(/fault host.power-loss-in-call/g)!.length).toBeLessThanOrEqual(3);
    expect(text).toMatch(
      /loses power (before|after) the \w+, and \w+ unsynced change is lost.*is lost \w+ the \w+ of \S+ in append < main/s,
    );
    expect(text).not.toContain('at random');
  });
});
