// @module-tag always

import { describe, expect, it } from 'vitest';
import { systemOf } from '../../src/commands/explore/seeds.ts';
import { LoggedErrorSum } from '../../src/commands/totals/logged-errors.ts';
import { endOf, FaultScript, following } from '../../src/faults/script.ts';
import { loggedOf } from '../../src/plan/facts/facts.ts';
import type { RunResult } from '../../src/plan/result.ts';
import { stream } from '../../src/sim/random.ts';
import { onHost, type Script } from '../../src/system/planner/moves.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { type Moment, SILENCE, type Sketch, sketched } from './members-store.ts';

const at = (seconds: number) => ({ kind: 'at', atUs: seconds * 1e6 }) as const;
const endingOf = ({ findings, verdict }: RunResult): string => findings[0]?.site ?? verdict;
const quiet = (script: Script, trigger, writes = 'sent') =>
  script.setting('load.quiet', trigger, onHost(0), { writes });

/** The sketches misbehave only from their tenth second on, which the run without faults does not reach. */
async function resultOf(sketch: Sketch, write: (script: Script) => void, changes = {}): Promise<RunResult> {
  const more = { faults: ['net.partition'], timeoutMs: 3_000, finalRestart: false, ...sketch.more };
  const system = await systemOf(sketched({ state: () => false, ...sketch, more }));
  const script = new FaultScript<string>(stream(1, 'test'));
  write(script);
  const plan = { ...system.draw(1), faults: script.faults, faultPhaseUs: 25e6, settings: { calmUs: 12e6 } };
  return (await runOn(system, { ...plan, ...changes }, { recording: false })).result;
}

const isLate = ({ upMs, hasRestarted }: Moment): boolean => upMs > 10_000 && !hasRestarted;

describe('a quiet stretch', () => {
  const stuck: Sketch = { state: (now) => now.node === 'n3' && isLate(now) && { role: 'candidate' } };
  const kill = (script: Script, trigger) => script.add('process.crash', trigger, onHost(2), {});

  it('shows a stall that the next fault would cure', async () => {
    expect(endingOf(await resultOf(stuck, (script) => kill(script, at(11))))).toBe('passed');
    expect(endingOf(await resultOf(stuck, (script) => kill(script, endOf(quiet(script, at(11))))))).toBe(
      'nodes converge',
    );
  });

  it('demands nothing while a later fault of the plan is in force, or once one has come', async () => {
    for (const seconds of [10, 12]) {
      const result = await resultOf(stuck, (script) => {
        quiet(script, at(11));
        kill(script, endOf(script.cut(at(seconds), onHost(2), 6e6)));
      });
      expect(endingOf(result)).toBe('passed');
    }
  });

  it.each([
    [['n3'], true, 'catch-up-needs-a-write'],
    [['n3'], undefined, 'catch-up-needs-a-write'],
    [['n3'], false, 'passed'],
    [['n2', 'n3'], true, 'passed'],
  ])('in which %j wait for the next write, with idleCatchUp %s, ends as %s', async (waiting, idleCatchUp, ending) => {
    let lengthThen = 0;
    const state = (now: Moment) => {
      const { length } = now.store.log;
      if (!isLate(now)) lengthThen = length;
      const hasHeard = !waiting.includes(now.node) || length > lengthThen;
      return { commit_number: Number(isLate(now) && hasHeard) };
    };
    const more = { properties: { 'positions move': false }, promises: { idleCatchUp } };
    const result = await resultOf({ state, more }, (script) => {
      script.setting('load.idle', at(9), onHost(3), { forUs: 5e6 });
      quiet(script, endOf(script.cut(at(9), onHost(2), 2e6)), 'withheld');
    });
    expect(endingOf(result)).toBe(ending);
    expect(loggedOf(result).some(({ line }) => line.includes('promises.idleCatchUp'))).toBe(idleCatchUp === false);
    if (ending !== 'passed') expect(result.findings[0]!.args['hint']).toContain('promises: { idleCatchUp: false }');
  });

  it('waits for a follower only while it makes progress, unless its catch-up is promised or the plan is older', async () => {
    /** Without a write, n3 needs twelve seconds. */
    const noticed = async (showsProgress: boolean, promises = { idleCatchUp: false }, changes = {}) => {
      const state = ({ node, upMs }: Moment) => {
        const isBehind = node === 'n3' && upMs < 23_000;
        const step = showsProgress ? Math.floor(upMs / 4_000) : 0;
        return { commit_number: upMs < 10_000 ? 0 : isBehind ? step : 9, op_number: 9 };
      };
      const more = { timeoutMs: 20_000, properties: { 'positions move': false }, promises };
      const write = (script: Script) => quiet(script, endOf(script.cut(at(9), onHost(2), 2e6)), 'withheld');
      const result = await resultOf({ state, more }, write, changes);
      expect(endingOf(result)).toBe('passed');
      return loggedOf(result).some(({ line }) => line.includes('promises.idleCatchUp'));
    };
    expect(await noticed(false)).toBe(true);
    expect(await noticed(true)).toBe(false);
    expect(await noticed(false, { idleCatchUp: true })).toBe(false);
    expect(await noticed(false, undefined, { endsEarly: true })).toBe(false);
  });
});

describe('while a node is cut off', () => {
  const cutting =
    (...hosts: number[]) =>
    (script: Script) => {
      const stretch = quiet(script, at(8));
      for (const host of hosts) script.cut(following(stretch, 1.5e6), onHost(host), 7e6);
    };
  const election: Sketch = { state: (now) => ({ term: isLate(now) ? 2 : 1 }) };
  const outage: Sketch = { answer: (_, now) => (isLate(now) && now.upMs < 16_000 ? SILENCE : undefined) };

  it.each([
    ['an election', election, { stableLeader: true }, 'needless-election', [0]],
    ['a healthy quorum', outage, { outageMs: 2_000 }, 'quorum-makes-no-progress', [1, 2]],
  ])('%s is listed, and fails only a promise', async (words, sketch, promises, site, excusing) => {
    const sum = new LoggedErrorSum();
    const observed = await resultOf({ ...sketch, more: { promises: { outageMs: false } } }, cutting(2));
    sum.add(observed);
    sum.offer(observed);
    const bundles: string[] = [];
    const { lines } = sum.report('reports', (path) => bundles.push(path));
    expect(lines).toEqual([expect.stringMatching(/^Noticed in runs that passed/), expect.stringContaining(words)]);
    expect(bundles).toHaveLength(1);

    const promised = { ...sketch, more: { promises } };
    expect((await resultOf(promised, cutting(2))).findings[0]).toMatchObject({
      site,
      args: { hint: expect.stringContaining(`${Object.keys(promises)}`) },
    });
    expect(endingOf(await resultOf(promised, cutting(...excusing)))).toBe('passed');
    expect(endingOf(await resultOf({ more: { promises } }, cutting(2)))).toBe('passed');
  });

  it('a promise that no run could break is rejected', async () => {
    await expect(resultOf({ more: { promises: { outageMs: 9_000 } } }, () => {})).rejects.toThrow('below faultMsMax');
  });
});
