import { expect, it, vi } from 'vitest';
import { accepts, failuresOf, withSignatureRead } from '../../src/campaign/known-failures/failure-key.ts';
import { sortOf } from '../../src/campaign/known-failures/identity/sort.ts';
import { groupedByFailure } from '../../src/campaign/known-failures/symptoms.ts';
import { systemOf } from '../../src/commands/explore/seeds.ts';
import { defineSystem, type SystemDefinition } from '../../src/library/node.ts';
import { actsOf } from '../../src/plan/acts.ts';
import { groupedByCause } from '../../src/report/causes.ts';
import { explainRun } from '../../src/report/explain/explain.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { compiled } from '../programs/linux/kit.ts';

const root = compiled({ node: ['-g', 'broken-steps.c'] });
const SHORT = { root, name: 'steps', faults: [], bootMs: 500, durationMs: 3_000, finalRestart: false } as const;

const systemWith = (services: SystemDefinition['services'], more = {}) =>
  systemOf(defineSystem({ ...SHORT, state: 'hook', properties: { 'nodes converge': false }, services, ...more }));
const alone = (names: string) => ({ n1: { command: ['./node', 'alone', names] } });

async function failureOf(services: SystemDefinition['services'], more = {}) {
  const system = await systemWith(services, more);
  const recorded = await runOn(system, system.draw(1), { recording: true });
  const { result } = recorded;
  return { result, failure: failuresOf(system, result)[0]!, explanation: explainRun(system, recorded)! };
}

it('the rare functions of a step explain a broken rule, and tell its bugs apart', async () => {
  const all = [];
  for (const names of ['snapshot', 'cut', 'rotate cut', 'cut tail']) all.push(await failureOf(alone(names)));
  const [snapshot, cut, cutAgain, tail] = all;
  expect(cutAgain.explanation.brief.facts).toContainEqual(
    expect.stringMatching(
      /^Since its last good state, n1 ran rare code: cut_log from alone \(.*c:33\) and rotate_log /,
    ),
  );
  expect(groupedByFailure(all)).toEqual([[snapshot], [cut, cutAgain], [tail]]);
  expect(groupedByCause(all, ({ explanation }) => explanation.cause)).toEqual([[snapshot], [cut, cutAgain], [tail]]);

  const { key } = cutAgain.failure;
  expect([key.entered, sortOf(withSignatureRead(key))]).toEqual([['cut_log'], 'rule']);
  expect(all.map(({ failure }) => accepts(key, failure))).toEqual([false, true, true, false]);
  expect(accepts({ ...key, diskError: true }, cut.failure)).toBe(false);
  const { entered: _, diskError: __, ...stored } = key;
  expect(all.map(({ failure }) => accepts(stored, failure))).toEqual([true, true, true, true]);
});

it('a broken promise shows the message that was read, and not the last one that had arrived', async () => {
  const { failure, explanation } = await failureOf({
    n1: { command: ['./node', 'lead', '{ip:n2}'] },
    n2: { command: ['./node', 'follow'] },
  });
  expect(failure.key).toMatchObject({ entered: ['answer_snapshot'], sentIn: 'put < answer_snapshot < follow < main' });
  const messages = explanation.brief.steps.filter(({ text }) => text.startsWith('sends'));
  expect(messages.map(({ actor, text }) => [actor, text])).toEqual([
    ['n1', 'sends what n2 acts on, in send_snapshot'],
    ['n2', 'sends to n1, in answer_snapshot'],
  ]);
});

it('a restarted process is not shown with what its predecessor has read', async () => {
  const { result, explanation } = await failureOf(
    { n1: { command: ['./node', 'lead', '{ip:n2}'] }, n2: { command: ['./node', 'forget'] } },
    { strikes: [{ fault: 'process.crash', host: 'n2', atMs: 800 }] },
  );
  expect(result.findings[0].site).toBe('commit_number <= op_number');
  const [act] = actsOf(result.findings[0].args);
  expect([act.isStart, act.read]).toEqual([true, undefined]);
  expect(JSON.stringify(explanation.brief)).not.toContain('heartbeat');
});

it('a run that passes is made once', async () => {
  const system = await systemWith(alone('rotate'));
  const build = vi.spyOn(system, 'build');
  const { result } = await runOn(system, system.draw(1), { recording: true });
  expect([result.findings, build.mock.calls.length]).toEqual([[], 1]);
});
