import { describe, expect, it } from 'vitest';
import { strategyOf } from '../../src/campaign/strategy.ts';
import { systemOf } from '../../src/commands/explore/seeds.ts';
import { EVERYBODY, FaultScript } from '../../src/faults/script.ts';
import { loggedOf } from '../../src/plan/facts/facts.ts';
import { readPlan } from '../../src/plan/plan-file.ts';
import { stream } from '../../src/sim/random.ts';
import { onHost, type Script } from '../../src/system/planner/moves.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { type Moment, SILENCE, type Sketch, sketched } from './members-store.ts';

const at = (seconds: number) => ({ kind: 'at', atUs: seconds * 1e6 }) as const;

/** These nodes ignore writes for a while, which the run without faults does not reach. */
const silent =
  (nodes: RegExp, forMs = 7_000): Sketch['answer'] =>
  ({ op }, { node, upMs }: Moment) =>
    op === 'append' && nodes.test(node) && upMs > 10_000 && upMs < 10_000 + forMs ? SILENCE : undefined;

/** The failed check, or else the promises that the run has listed. The load lasts from 8 to 18 s. */
async function endOf(sketch: Sketch, promises: object | undefined, write: (script: Script) => void = () => {}) {
  const more = { faults: ['net.partition'], finalRestart: false, ...(promises && { promises }) };
  const system = await systemOf(sketched({ ...sketch, more }));
  const script = new FaultScript<string>(stream(1, 'test'));
  script.setting('load.sustained', at(8), EVERYBODY, { everyMs: 100 }, 10e6);
  write(script);
  const plan = { ...system.draw(1), faults: script.faults, faultPhaseUs: 25e6, settings: { calmUs: 9e6 } };
  const { result } = await runOn(system, plan, { recording: false });
  const [finding] = result.findings;
  if (finding !== undefined) return `${finding.site} on ${finding.args['on']}`;
  return [result.verdict, ...loggedOf(result).flatMap(({ line }) => /promises\.(\w+)/.exec(line)?.[1] ?? [])].join(
    ', ',
  );
}

describe('a stall in a partial partition', () => {
  const promise = { partialOutageMs: 3_000 };
  const stalled = { size: 5, answer: silent(/./) };
  const split = (shape: string) => (script: Script) => script.add('net.partition', at(10), onHost(1), { shape }, 7e6);

  it('is listed, and fails only a promise', async () => {
    expect(await endOf(stalled, undefined, split('star'))).toBe('passed, partialOutageMs');
    expect(await endOf(stalled, promise, split('star'))).toBe('connected-node-makes-no-progress on n2');
  });

  it('must be as long as promised, and concern all nodes', async () => {
    expect(await endOf({ size: 5, answer: silent(/./, 2_500) }, promise, split('star'))).toBe('passed');
    expect(await endOf({ size: 5, answer: silent(/n[1-4]/) }, promise, split('star'))).toBe('passed');
  });

  it('needs a node that reaches a majority', async () => {
    const withoutHub = (script: Script) => {
      split('star')(script);
      for (const host of [0, 2, 3]) script.cut(at(10), onHost(host), 7e6);
    };
    expect(await endOf(stalled, promise, withoutHub)).toBe('passed');
  });
});

describe('a node that serves no write under load', () => {
  const promise = { nodeOutageMs: 3_000 };
  const stuck = { answer: silent(/n3/) };

  it('is listed, and fails only a promise', async () => {
    expect(await endOf(stuck, undefined)).toBe('passed, nodeOutageMs');
    expect(await endOf(stuck, promise)).toBe('healthy-node-does-not-serve on n3');
    expect(await endOf({}, promise)).toBe('passed');
  });

  it('must be healthy', async () => {
    expect(await endOf(stuck, promise, (script) => script.cut(at(10), onHost(2), 7e6))).toBe('passed');
    expect(await endOf(stuck, promise, (script) => script.add('process.crash', at(9), onHost(0), {}))).toBe('passed');
  });

  it('may be a follower of a system in which only the leader serves, but not the whole cluster', async () => {
    const leaderOnly =
      (gapMs: number): Sketch['answer'] =>
      ({ op }, { node, upMs }) => {
        const leader = upMs < 10_000 ? 'n1' : upMs > 10_000 + gapMs ? 'n2' : '';
        return op === 'append' && node !== leader ? SILENCE : undefined;
      };
    expect(await endOf({ answer: leaderOnly(0) }, promise)).toBe('passed');
    expect(await endOf({ answer: leaderOnly(7_000) }, promise)).toBe('healthy-node-does-not-serve on n1, n2, n3');
  });
});

it('the second plan of the strategy takeover has partial partitions and a long, heavy load', async () => {
  const more = { faults: ['net.partition'], promises: { partialOutageMs: 3_000, nodeOutageMs: 3_000 } };
  const system = await systemOf(sketched({ size: 5, more }));
  const [usual, strained] = [1, 2].map(strategyOf('takeover', { system }));
  expect(usual!.faults.map(({ kind }) => kind)).not.toContain('load.sustained');
  expect(readPlan(strained).kind).toBe('plan');
  const { result } = await runOn(system, strained!, { recording: false });
  const fired = strained!.faults.filter(({ label }) => result.faultsFired.includes(label));
  expect(fired.filter(({ params }) => params['shape'] === 'star')).toHaveLength(2);
  expect(result.verdict).toBe('passed');
  expect(result.acknowledged).toBeGreaterThan(1_500);
});

it.each([
  [{ partialOutageMs: 9_000 }, ['net.partition'], 'partialOutageMs must be below faultMsMax'],
  [{ nodeOutageMs: 3_000 }, ['process.crash'], 'nodeOutageMs needs the fault net.partition'],
])('%j with the faults %j is rejected, because no run could break it', async (promises, faults, problem) => {
  await expect(async () => systemOf(sketched({ more: { promises, faults } }))).rejects.toThrow(problem);
});
