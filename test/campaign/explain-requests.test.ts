import { expect, it } from 'vitest';
import { narrowSignatureOf } from '../../src/campaign/known-failures/failure-key.ts';
import { SecondRuns } from '../../src/campaign/settle/second-run.ts';
import { register, systemOf } from '../../src/cluster/registry/registry.ts';
import { FuzzNews } from '../../src/commands/fuzz/news.ts';
import { ExplainRequests } from '../../src/commands/runner/explain-requests.ts';
import { failedResult, samplePlan, sampleResult } from '../support/sample-plan.ts';

function requestsOfUser() {
  register({ ...systemOf('kimberlite'), id: 'own' });
  const requests = new ExplainRequests({});
  const failed = (wallMs: number, events = 100) => ({
    result: failedResult(['INV-DURABLE-ACK'], { plan: samplePlan({ system: 'own' }), events }),
    wallMs,
  });
  return { requests, failed };
}

it('recordings and checks get a quarter of the whole time, beside the run that confirms', () => {
  const { requests, failed } = requestsOfUser();
  expect(requests.of(failed(1_000), 299_000).allowedMs).toBe(1_000 + 100_000);
  requests.answered({ recordingMs: 11_000, checksMs: 20_000 }, failed(1_000));
  expect(requests.of(failed(1_000), 329_000).allowedMs).toBe(1_000 + 70_000);
  requests.answered({ recordingMs: 1_000, checksMs: 70_000 }, failed(1_000));
  expect(requests.of(failed(1_000), 399_000).allowedMs).toBe(1_000);
});

it('a new failure is recorded by its second run, however costly that is', () => {
  const { requests, failed } = requestsOfUser();
  requests.heard({ result: sampleResult({ events: 100 }), wallMs: 9_000 });
  requests.answered({ recordingMs: 30_000, checksMs: 0 }, failed(10_000));
  expect(requests.of(failed(90_000, 1_000), 10_000)).toBeDefined();
});

it('a failure that differs from a known one only in what else has failed gets no second run', () => {
  const { failed } = requestsOfUser();
  const { result } = failed(1);
  const [finding] = result.findings;
  const seconds = new SecondRuns();
  expect(seconds.reasonFor(1, result)).toBe('first');
  expect(seconds.reasonFor(2, { ...result, findings: [finding, { ...finding, site: 'other' }] })).toBeUndefined();
  expect(seconds.reasonFor(3, { ...result, findings: [{ ...finding, site: 'other' }] })).toBe('first');
  // An accepted failure makes no other known.
  expect(seconds.reasonFor(4, result, true)).toBe('first');
});

it('a search with a limit of time pays for second runs from the share, and leaves time for the steps of one more', () => {
  const { failed } = requestsOfUser();
  const ignored = { save: () => null, keep() {}, setExplained() {}, stderr() {}, coversAll: () => false };
  const parts = { out: ignored, store: ignored, bundles: ignored, accepted: ignored, versions: {}, jobs: 1 };
  const searchMs = (seen: string, ...wallsMs: number[]): number => {
    const beganMs = performance.now();
    const triage = { signatures: () => [{ signature: narrowSignatureOf(failed(1).result), triage: { seen } }] };
    const news = new FuzzNews({ ...parts, triage, beganMs, endsMs: beganMs + 600_000 }, 1);
    for (const wallMs of wallsMs) {
      news.found(failed(wallMs));
      news.explained(0, failed(wallMs), { recordingMs: 1.5 * wallMs, checksMs: 0 });
    }
    return Math.round((news.searchEndsMs - beganMs) / 1_000);
  };
  expect(searchMs('new')).toBe(600);
  expect(searchMs('new', 10_000)).toBe(600 - (150 - 15));
  expect(searchMs('new', ...Array(10).fill(10_000))).toBe(600 - (25 - 3));
  expect(searchMs('earlier', 10_000)).toBe(600 - (25 - 3));
});

it('that time grows with a long failure, also if it has only come again', () => {
  const { failed } = requestsOfUser();
  const beganMs = performance.now();
  const news = new FuzzNews({ jobs: 1, beganMs, endsMs: beganMs + 600_000 }, 1);
  news.heard(failed(20_000));
  expect(beganMs + 600_000 - news.searchEndsMs).toBeGreaterThan(40_000);
});

it('shrinking, and not the search, pays for the start and for the runs that check that runs repeat', () => {
  const { failed } = requestsOfUser();
  const ignored = { save: () => null, stderr() {}, coversAll: () => false };
  const shrinkingS = (startMs: number, sampledMs: number): number => {
    const beganMs = performance.now() - startMs;
    const endsMs = beganMs + 600_000;
    const news = new FuzzNews({ out: ignored, bundles: ignored, accepted: ignored, jobs: 1, beganMs, endsMs }, 1);
    news.found(failed(3_000));
    news.sampled(failed(sampledMs));
    return Math.round((endsMs - news.searchEndsMs) / 1_000);
  };
  expect([shrinkingS(0, 0), shrinkingS(40_000, 20_000), shrinkingS(200_000, 0)]).toEqual([120, 150 - 60, 5]);
});
