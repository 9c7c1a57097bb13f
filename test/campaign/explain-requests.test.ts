import { expect, it } from 'vitest';
import { register, systemOf } from '../../src/cluster/registry/registry.ts';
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
  expect(requests.of(failed(1_000), 399_000)).toBeUndefined();
});

it('a failure that costs many usual runs is confirmed without a recording', () => {
  const { requests, failed } = requestsOfUser();
  requests.heard({ result: sampleResult({ events: 100 }), wallMs: 9_000 });
  expect(requests.of(failed(90_000, 1_000), 3_600_000)).toBeUndefined();
  expect(requests.of(failed(90_000, 200), 3_600_000)).toBeDefined();
});

it('a recording that has proved slow is not made again where it would not fit', () => {
  const { requests, failed } = requestsOfUser();
  requests.answered({ recordingMs: 30_000, checksMs: 0 }, failed(10_000));
  expect(requests.of(failed(10_000), 110_000)).toBeUndefined();
  expect(requests.of(failed(10_000), 140_000)).toBeDefined();
});
