import { describe, expect, it } from 'vitest';
import { runSeed, systemOf } from '../../src/commands/explore/seeds.ts';
import { type DefinedSystem, defineProtocol, type Host, type NodeState } from '../../src/library/firedrill.ts';
import { defineSystem, type SystemDefinition } from '../../src/library/node.ts';
import { clusterOf } from '../../src/replicated/run/cluster.ts';
import { explainRun } from '../../src/report/explain/explain.ts';
import { failureOf } from '../../src/report/failure.ts';
import { painter } from '../../src/report/paint.ts';
import { blockParts } from '../../src/report/screen/block.ts';
import { fitted } from '../../src/report/screen/parts.ts';
import { stepsLines } from '../../src/report/tui/panes/steps.ts';
import type { World } from '../../src/sim/world.ts';
import { READY } from '../../src/system/definition/cluster.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { program } from '../programs/node/programs.ts';
import { endings } from './runs.ts';

const SHORT = { faults: [], durationMs: 1_000, timeoutMs: 3_000, finalRestart: false };

/** Each node writes these texts, one every 100 ms. */
function writing(texts: Record<string, string[]>, more: Partial<SystemDefinition> = {}) {
  const node = (own: string[]) =>
    program(`import { appendFileSync } from 'node:fs';
      const texts = ${JSON.stringify(own)};
      setInterval(() => texts.length > 0 && appendFileSync(process.env.FIREDRILL_STATE, texts.shift()), 100);`);
  const services = Object.fromEntries(Object.entries(texts).map(([name, own]) => [name, node(own)]));
  return defineSystem({ services, state: 'hook', ...SHORT, ...more });
}

describe('the hook of a Node program', () => {
  it('takes lines in pieces, keeps what they leave out, and shows each state to the properties', async () => {
    const seen: string[] = [];
    const texts = [
      '{"role":"leader","te',
      'rm":1,"matches":{"a":1}}',
      '\n{"commit_number":1}\n{"term":2,"vote":null,"commit_number":null}\n',
      'null\n{"term":1}\n',
      '{"role":"leader","commit_number":1,"vote":"a","matches":{}}\n',
    ];
    const holds = (nodes: ReadonlyMap<string, NodeState>): boolean => seen.push(JSON.stringify(nodes.get('a'))) > 0;
    const system = writing({ a: texts }, { properties: { sees: { when: 'always', holds } } });
    expect(await endings(system, 1)).toEqual(['passed']);
    expect([...new Set(seen)]).toEqual([
      '{"role":"leader","term":1,"matches":{"a":1}}',
      '{"role":"leader","term":1,"commit_number":1,"matches":{"a":1}}',
      '{"role":"leader","term":2,"vote":null}',
      '{"term":1}',
      '{"role":"leader","term":1,"commit_number":1,"vote":"a","matches":{}}',
    ]);
  });

  it.each([
    ['{"term":2', 'it is not JSON; the line was {"term":2'],
    ['[1]', 'it is neither an object nor null'],
    ['{"term":"2"}', 'term: Invalid input: expected number'],
    ['{"trem":2}', 'Unrecognized key: "trem"'],
    ['{"op_number":3,"log_terms":[[2,1],[1,1]]}', 'log_terms: the indexes must rise'],
    ['{"log_terms":[]}', 'log_terms: it needs op_number'],
    ['{"matches":{"2":1}}', 'matches: "2" is none of the nodes a'],
    ['{"vote":2}', 'vote: expected a host name or null'],
  ])('rejects %s with its node, its line and its field', async (line, problem) => {
    const error = await systemOf(writing({ a: ['{"term":1}\n', `${line}\n`] })).catch((thrown) => thrown);
    expect(error).toMatchObject({
      code: 'bad-input',
      message: expect.stringContaining('state of a, line 2 of its process'),
    });
    expect(error.message).toContain(problem);
  });

  it('says so if a node never writes', async () => {
    await expect(systemOf(writing({ a: [] }))).rejects.toThrow(
      'it has written no line to the file that FIREDRILL_STATE names',
    );
  });

  it('exists only if the config asks for it, and does not wait for a disk that stalls', async () => {
    const entry = program(`import { appendFileSync, existsSync } from 'node:fs';
      const path = process.env.FIREDRILL_STATE;
      console.log(path, existsSync('/dev/firedrill-state'));
      if (path) setInterval(() => {
        const before = Date.now();
        appendFileSync(path, '{"term":1}\\n', { flush: true });
        if (Date.now() > before + 1) throw new Error('it has waited');
      }, 50);`);
    const strikes = [{ fault: 'disk.stall', host: 'a', atMs: 200, forMs: 500 }] as const;
    const runOf = async (more: Partial<SystemDefinition>) => {
      const system = await systemOf(defineSystem({ services: { a: entry }, ...SHORT, ...more }));
      return runOn(system, system.draw(1), { recording: false });
    };
    const { result, subject } = await runOf({ state: 'hook', strikes });
    expect([result.findings, result.faultsFired]).toEqual([[], ['s1']]);
    expect(subject.world.machines[0]!.disk.counters.writes).toBe(0);
    expect((await runOf({})).subject.evidence.logs(0)[0]).toBe('undefined false');
  });

  it('ends the run at the line that breaks a rule, and the views show the logs', async () => {
    const line = (state: NodeState): string => `${JSON.stringify(state)}\n`;
    const a = [
      line({
        term: 2,
        commit_number: 3,
        op_number: 4,
        log_terms: [
          [2, 1],
          [3, 2],
        ],
      }),
    ];
    const b = [line({ term: 2, commit_number: 1, op_number: 3, log_terms: [[1, 1]] }), '', line({ commit_number: 3 })];
    const system = await systemOf(writing({ a, b }));
    const recorded = await runSeed(system, 1, true);
    expect(recorded.result.virtualUs).toBe(recorded.result.findings[0]!.atUs);
    const explanation = explainRun(system, recorded)!;
    const document = failureOf({ ...recorded.result.plan, traceHash: '' }, explanation);
    const screen = fitted(blockParts({ label: 'FAILED', document }, painter(false)), 20).join('\n');
    const view = stepsLines(explanation, 0, 30, 100).map((each) => each.map(({ text }) => text).join(''));
    expect(screen).toContain('b has committed entry 3 of term 1, but a had committed one of term 2 there.');
    const logs =
      /index {2}1 2 \[3\] 4 5 6 7 .*\n +a {6}\? 1 \[2\] 2 - - - {2}term 2, commit 3\n +b {6}1 1 \[1\] - - - - /;
    for (const text of [screen, view.join('\n')]) expect(text).toMatch(logs);
    expect(await endings(writing({ a, b }, { properties: { [READY.committedAgree]: false } }), 1)).toEqual(['passed']);
  });
});

it('exposeState gives the same fields', async () => {
  const node = (term: number) =>
    program(`import { exposeState } from 'firedrill/probes';
      exposeState(() => ({ commit_number: 1, op_number: 1, log_terms: [[1, ${term}]] }));
      setInterval(() => {}, 100);`);
  const system = defineSystem({ services: { a: node(1), b: node(2) }, state: 'exposed', ...SHORT });
  expect(await endings(system, 1)).toEqual([READY.committedAgree]);
});

describe('excuses', () => {
  interface Scripted {
    readonly id: number;
    readonly ticks: number;
    readonly world: World;
  }

  /** Three nodes whose states follow from the time. */
  function scripted(state: (node: Scripted) => NodeState, more: object = {}) {
    const node = (host: Host) => ({
      id: host.id,
      ticks: 0,
      world: Reflect.get(host, 'world') as World,
      onStart: () => host.setTimer(0, 100_000, 100_000, 0),
      onTimer() {
        if (++this.ticks < 20) this.onStart();
      },
    });
    const properties = { 'nodes converge': false } as const;
    const services = { a: node, b: node, c: node };
    return defineProtocol({ services, state, consensus: 'raft', faults: [], durationMs: 2_000, properties, ...more });
  }

  async function excusesIn(defined: DefinedSystem) {
    const system = await systemOf(defined);
    const { result, records } = await runSeed(system, 1, true);
    const notes = records.flatMap(
      ({ text }) => /^excused: "(.*?)".*? \((.*); covers/.exec(text)?.slice(1).join(': ') ?? [],
    );
    return [result.findings[0]?.site ?? result.verdict, ...notes];
  }

  it('only the node with the damaged disk may forget what it has acknowledged', async () => {
    const node = (state: string) =>
      program(`import { appendFileSync, existsSync } from 'node:fs';
        appendFileSync(process.env.FIREDRILL_STATE, JSON.stringify({ term: 1, ${state} }));
        appendFileSync('log', 'x'.repeat(9000), { flush: true });
        setInterval(() => {}, 100);`);
    const a = node("role: 'leader', op_number: 1, matches: { b: 1 }");
    const services = { a, b: node("role: 'follower', op_number: existsSync('log') ? 0 : 1"), c: node('op_number: 1') };
    const damaging = (host: string) => {
      const strikes = [
        { fault: 'disk.bit-rot', host, atMs: 300 },
        { fault: 'process.crash', host: 'b', atMs: 500 },
      ] as const;
      return defineSystem({ services, state: 'hook', consensus: 'raft', ...SHORT, finalRestart: true, strikes });
    };
    expect(await excusesIn(damaging('b'))).toEqual(['passed', `${READY.keepsAcknowledged}: b had a damaged disk`]);
    expect(await excusesIn(damaging('c'))).toEqual([READY.keepsAcknowledged]);
  });

  it('a cluster without disks may forget only in a restart, and only what it had before', async () => {
    const dropping = ({ id, ticks }: Scripted): NodeState => ({
      role: id === 0 ? 'leader' : 'follower',
      term: 1,
      op_number: ticks === 5 ? 2 : 1,
    });
    expect(await excusesIn(scripted(dropping, { finalRestart: false }))).toEqual([READY.onlyAppends]);
    const line = (state: NodeState): string => `${JSON.stringify({ term: 1, ...state })}\n`;
    const b = program(`import { appendFileSync, existsSync } from 'node:fs';
      appendFileSync(process.env.FIREDRILL_STATE, JSON.stringify({ term: 1, op_number: existsSync('log') ? 0 : 1 }) + '\\n');
      appendFileSync('log', 'x', { flush: true });
      setInterval(() => {}, 100);`);
    const forgetting = (...later: string[]) => {
      const first = line({ role: 'leader', op_number: 1, matches: { b: 1 } });
      const a = program(`import { appendFileSync } from 'node:fs';
        const texts = ${JSON.stringify([first, ...Array(7).fill(''), ...later])};
        setInterval(() => texts.length > 0 && appendFileSync(process.env.FIREDRILL_STATE, texts.shift()), 100);`);
      const strikes = [{ fault: 'process.crash', host: 'b', atMs: 300 }] as const;
      return excusesIn(defineSystem({ services: { a, b }, state: 'hook', ...SHORT, durationMs: 2_000, strikes }));
    };
    const excuse = `${READY.keepsAcknowledged}: the nodes need not keep their data (finalRestart)`;
    expect(await forgetting()).toEqual(['passed', excuse]);
    expect(await forgetting(line({ op_number: 2, matches: { b: 2 } }))).toEqual([READY.matchHeld, excuse]);
  });

  it('a list of voters that has long been committed excuses no smaller quorum', async () => {
    const growing = ({ id, ticks }: Scripted): NodeState => ({
      role: id === 0 ? 'leader' : 'follower',
      term: 1,
      op_number: ticks < 4 ? 1 : 3,
      commit_number: ticks < 5 ? 0 : ticks < 15 ? 2 : 3,
      voters: ticks < 2 ? ['a'] : ['a', 'b', 'c'],
      ...(id === 0 && { matches: { b: ticks < 5 ? 0 : 2 } }),
    });
    const outcome = (faultMsMax: number) => excusesIn(scripted(growing, { faultMsMax, finalRestart: false }));
    expect(await outcome(200)).toEqual([READY.majority]);
    expect(await outcome(5_000)).toEqual(['passed', `${READY.majority}: the voters have changed`]);
  });

  it('a restore excuses what contradicts the time before it, and nothing after that', async () => {
    const rewriting = (restoresAt: number, ...rewritesAt: number[]) => {
      const restored = new WeakSet<World>();
      return ({ id, ticks, world }: Scripted): NodeState => {
        if (id === 0 && ticks === restoresAt && !restored.has(world)) {
          restored.add(world);
          clusterOf(world).states!.forgetTerms();
        }
        const term = 1 + rewritesAt.filter((at) => ticks >= at).length;
        return id === 0 ? { op_number: 1, commit_number: 1, log_terms: [[1, term]] } : { op_number: 0 };
      };
    };
    const outcome = (...ticks: [number, ...number[]]) =>
      excusesIn(scripted(rewriting(...ticks), { finalRestart: false }));
    const excuse = `${READY.committedAgree}: the cluster may have been restored from a backup`;
    expect(await outcome(3, 5)).toEqual(['passed', excuse]);
    expect(await outcome(3, 5, 8)).toEqual([READY.committedAgree, excuse]);
    expect(await outcome(8, 5)).toEqual([READY.committedAgree]);
  });

  it('after a change of the voters, a commit still needs a majority of the fewest', async () => {
    const committing =
      (copies: number, changes: boolean) =>
      ({ id, ticks }: Scripted): NodeState => ({
        role: id === 0 ? 'leader' : 'follower',
        term: 1,
        op_number: 1,
        log_terms: [[1, 1]],
        commit_number: ticks < 5 ? 0 : 1,
        voters: changes && ticks < 3 ? ['a', 'b'] : ['a', 'c'],
        ...(id === 0 && { matches: { b: copies - 1, c: 0 } }),
      });
    const properties = { 'nodes converge': false, 'voters agree': false };
    const outcome = (copies: number, changes: boolean) =>
      excusesIn(scripted(committing(copies, changes), { properties }));
    expect(await outcome(2, true)).toEqual(['passed', `${READY.majority}: the voters have changed`]);
    expect([await outcome(1, true), await outcome(2, false)]).toEqual([[READY.majority], [READY.majority]]);
  });
});
