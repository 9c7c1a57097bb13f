import { expect, it } from 'vitest';
import { ELECTION_STEPS, ElectionSteps } from '../../src/replicated/faults/election-steps.ts';

/** Host 1 asks host 2 after a silence, and gets an answer in two packets. Returns the marks of host 2. */
function marksOfVoter({ writes }) {
  const marks = [];
  const world = { nowUs: 1_000_000, network: { taps: [] } };
  const nemesis = { onMark: (mark, host) => host === 2 && marks.push(mark) };
  const machines = [0, 1, 2].map((id) => ({ id, startedUs: 0 }));
  const steps = new ElectionSteps({ world, nemesis, subject: { surface: { primaryHost: () => 0 } } }, machines);
  const [{ onSend, onDeliver }] = world.network.taps;
  const packet = { kind: 'data', sizeBytes: 100, body: {} };
  onSend(1, 2, packet);
  onDeliver(1, 2, packet);
  if (writes) steps.onWrite(2);
  onSend(2, 1, packet);
  onSend(2, 1, packet);
  return marks;
}

it('a stored and answered request counts as a vote', () => {
  expect(marksOfVoter({ writes: true })).toEqual([ELECTION_STEPS.votes]);
});

it('the answer of a node that stores nothing is no vote', () => {
  expect(marksOfVoter({ writes: false })).toEqual([]);
});
