import { expect, it } from 'vitest';
import { resolved } from '../../src/system/definition/defaults.ts';

const services = { node: 'node.js' };
const workload = { kind: 'log', adapter: 'adapter.js' } as const;

it.each([
  ['alone', {}, { durationMs: 10_000, timeoutMs: 600_000 }],
  ['with clients', { clients: { client: 'client.js' } }, { durationMs: 0, timeoutMs: 600_000 }],
  ['with a workload', { workload, clients: { client: 'client.js' } }, { durationMs: 10_000, timeoutMs: 60_000 }],
])('services %s have the documented times', (_, more, times) => {
  expect(resolved({ services, ...more })).toMatchObject({ ...times, faultMsMax: 8_000 });
});

it('a value of the user stays, even zero, and undefined counts as none', () => {
  const given = { services, faults: [], durationMs: 0, faultMsMax: undefined, workload: { ...workload, burstMax: 0 } };
  const expected = { faults: [], durationMs: 0, faultMsMax: 8_000, workload: { burstMax: 0, timeoutMs: 2_000 } };
  expect(resolved(given)).toMatchObject(expected);
});

it('the given definition, which digests cover, gets no default', () => {
  const text = JSON.stringify({ services, workload });
  expect(JSON.stringify(resolved(JSON.parse(text)).given)).toBe(text);
});
