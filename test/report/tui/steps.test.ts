import { expect, it } from 'vitest';
import type { Explanation, Step } from '../../../src/report/explanation.ts';
import { recordingBeside } from '../../../src/report/recording/load.ts';
import { stepsLines } from '../../../src/report/tui/panes/steps.ts';
import { press } from '../../../src/report/tui/press.ts';
import { firstView } from '../../../src/report/tui/view.ts';
import { enterRecords } from '../screens/records.ts';

const steps = Array.from(
  { length: 14 },
  (_, at): Step => ({
    atUs: at,
    event: at,
    host: 0,
    actor: 'n2',
    kind: 'event',
    text: `step ${at + 1}`,
    details: ['sends', 'syncs', 'answers'].map((verb) => `${verb} in step ${at + 1}`),
  }),
);

/** Of a terminal of 120 by 36 cells, three rows are not for the steps. */
const screen = (explanation: Explanation): string =>
  stepsLines(explanation, 0, 33, 120)
    .map((line) => line.map(({ text }) => text).join(''))
    .join('\n');

it('Esc lands at the chosen step, and e where the trace was', () => {
  const run = recordingBeside(enterRecords().bundle)!.view();
  const session = { runs: [run], comparison: null } as const;
  for (const [step, { atUs }] of run.facts.explained!.steps.entries()) {
    const chosen = { ...firstView(session), step };
    const { showsSteps, row } = press(session, chosen, 'escape');
    expect([showsSteps, run.timeAt(row)]).toEqual([false, atUs]);
    expect(press(session, chosen, 'e')).toEqual({ ...chosen, showsSteps: false });
  }
});

it('steps that do not all fit keep the details of the early ones', () => {
  expect(screen({ headline: 'lost', steps, notes: [] })).toMatch(/syncs in step 4\n.*n2: step 14/s);
});

it('opens with the facts and the marked step, in which escape sequences stay text', () => {
  const odd = '\u001b[2J\u009b\u202e';
  const step = {
    ...steps[3]!,
    actor: `n2${odd}`,
    source: `raft.c:322${odd}`,
    mark: `before the sync${odd}`,
    stack: [odd],
  };
  const brief = { symptom: `lost${odd}`, facts: [`on 1 of 3 disks${odd}`], steps: [step], otherFaults: 0 };
  const text = screen({ headline: '', steps: [{ ...step, details: [odd] }], notes: [odd], brief });
  expect(text).toMatch(/^lost\?\[2J.*1 of 3 disks.*raft\.c:322.*<- before the sync/s);
  expect(text).toMatch(/^[\n -~]*$/);
});
