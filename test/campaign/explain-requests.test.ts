import { expect, it, onTestFinished, vi } from 'vitest';
import { register, systemOf } from '../../src/cluster/registry/registry.ts';
import { ExplainRequests } from '../../src/results/explain-requests.ts';
import { failedResult, samplePlan } from '../support/sample-plan.ts';

const SEARCH_MS = 600_000;

/** How long a run of one second may take again with its checks, after explanations that took the given times. */
function allowedMsAfter(...answers: { recordingMs: number; checksMs: number }[]) {
  const clock = vi.spyOn(performance, 'now').mockReturnValue(0);
  onTestFinished(() => clock.mockRestore());
  register({ ...systemOf('kimberlite'), id: 'own' });
  const requests = new ExplainRequests({});
  for (const answer of answers) requests.answered(answer);
  const result = failedResult(['INV-DURABLE-ACK'], { plan: samplePlan({ system: 'own' }) });
  return requests.of({ result, wallMs: 1_000 }, SEARCH_MS).allowedMs;
}

it('the first failure gets the time for its recording and a tenth of the search', () => {
  expect(allowedMsAfter()).toBe(2_000 + 60_000);
});

it('earlier recordings and checks both take from that tenth', () => {
  const answer = { recordingMs: 10_000, checksMs: 4_000 };
  expect(allowedMsAfter(answer, answer)).toBe(2_000 + 32_000);
});

it('long recordings leave the checks five seconds', () => {
  expect(allowedMsAfter({ recordingMs: SEARCH_MS, checksMs: 0 })).toBe(2_000 + 5_000);
});
