/** Failures of a cluster of four nodes, as traces whose records have events and no words. */
import { expect } from 'vitest';
import { addressOf } from '../../../src/programs/kernel/packet.ts';
import { clusterNarrator } from '../../../src/replicated/explain/narrator.ts';
import { explain, type FaultCheck } from '../../../src/report/explain/explain.ts';
import type { Explanation } from '../../../src/report/explanation.ts';
import { RECORD } from '../../../src/sim/trace.ts';
import { narratorWith } from '../../../src/system/explain/narrator.ts';
import { unfoundedSteps } from '../../support/true-steps.ts';

export type Row = [ms: number, host: number, event: { type: string; [field: string]: unknown }];

export const [N1, N2, N3, N4, CLIENT] = [0, 1, 2, 3, 4];
const KINDS: Record<string, number> = {
  fault: RECORD.fault,
  'fault-end': RECORD.fault,
  packet: RECORD.deliver,
  'send-packet': RECORD.send,
  start: RECORD.start,
};
export const system = {
  hosts: () => ['n1', 'n2', 'n3', 'n4', 'workload-1'].map((name) => ({ name })),
  meanings: {},
  mutants: [],
  hasWorkload: true,
  narrator: narratorWith(clusterNarrator(true)),
};

/** `check` is what changed runs have shown. */
export function explanationOf(
  property: string,
  site: string,
  args: object,
  rows: Row[],
  check?: Partial<FaultCheck>,
): Explanation {
  const records = rows
    .toSorted(([one], [other]) => one - other)
    .map(([ms, host, event], index) => {
      const kind = KINDS[event.type] ?? RECORD.log;
      return {
        index,
        atUs: ms * 1_000,
        kind,
        host,
        a: event['from'] ?? 0,
        b: 0,
        c: 0,
        text: `${event['site'] ?? 'store'}: ${event['text'] ?? ''}`,
        event,
      };
    });
  // The plan has none of the faults, like that of a round.
  const plan = {
    cluster: { replicaCount: 4, clientCount: 1 },
    faults: [],
    guardsOff: [],
    alerts: null,
    operator: null,
    expectedFailure: null,
  };
  const findings = [{ property, site, args, atUs: records.at(-1)!.atUs }];
  const result = { plan, findings, property, verdict: 'failed', commands: [], alerts: [] };
  const explanation = explain(system as never, { result, records } as never, findings[0] as never, undefined, check);
  const nameOf = (host: number): string => system.hosts()[host]!.name;
  if (explanation.brief) expect(unfoundedSteps(explanation, { records, nameOf } as never)).toEqual([]);
  return explanation;
}

export function explained(...args: Parameters<typeof explanationOf>): string {
  const { headline, brief } = explanationOf(...args);
  const { symptom, facts, steps, otherFaults } = brief!;
  const lines = steps.map(({ text, source, mark }) => [text, source, mark && `<- ${mark}`].filter(Boolean).join('  '));
  expect(lines.length).toBeLessThanOrEqual(10);
  if (args[4] === undefined) expect(headline).toContain(facts.join(' '));
  const timed = steps.map(({ atUs, actor }, at) => `${atUs / 1_000} ${actor}: ${lines[at]}`);
  return [symptom, ...facts, ...timed, `other faults: ${otherFaults}`].join('\n');
}

export const at = (name: string, line: number) => ({ name, source: `store.c:${line}` });
export const state = (ms: number, host: number, role: string, term: number, commit: number, more = {}): Row => [
  ms,
  host,
  { type: 'state', role, term, commit, ...more },
];
export const leads = (ms: number, host: number, term: number, more = {}): Row[] => [
  state(ms, host, 'leader', term, 5, more),
  [ms, host, { type: 'election', term, voters: [N1, N2, N3] }],
];
export const fault = (ms: number, host: number, kind: string, params = {}): Row => [
  ms,
  host,
  {
    type: 'fault',
    hosts: [host],
    fault: { label: `round/${ms}`, purpose: 'inner', round: 'round', kind, durationUs: 0, params },
  },
];
export const restarts = (ms: number, host: number): Row[] => [
  [ms, host, { type: 'stop', cause: 'power-loss' }],
  fault(ms, host, 'host.power-loss'),
  [ms + 50, host, { type: 'start' }],
  [ms + 50, host, { type: 'restart' }],
];
export const prints = (ms: number, host: number, line: string): Row => [ms, host, { type: 'print', line }];
export const sends = (ms: number, host: number, to: number, bytes = 40, stack: object[] = []): Row => [
  ms,
  host,
  { type: 'send', address: addressOf(to), bytes, excerpt: '', stack },
];
export const writes = (ms: number, host: number, value: string, stack: object[] = []): Row => [
  ms,
  host,
  { type: 'write', path: '/data/wal', values: [value], stack },
];
export const outcome = (ms: number, value: string, isOk: boolean): Row => [
  ms,
  CLIENT,
  {
    type: 'outcome',
    op: 'put',
    node: 'n1',
    value,
    isOk,
    isProgress: isOk,
    callUs: (ms - 10) * 1_000,
    label: [`put ${value}`, 'done'],
  },
];

/** v101 is acknowledged by n1 at 1,010 ms, and a read of n2 at 3,000 ms does not have it. */
export function contradiction(...holders: number[]): Row[] {
  const operation = { type: 'operation', client: CLIENT };
  const copies = holders.map((host) => ({ host, path: '/data/wal', fromUs: 1_005_000 }));
  return [
    ...holders.map((host) => writes(1_001, host, 'v101')),
    outcome(1_010, 'v101', true),
    [3_000, CLIENT, { ...operation, node: 'n1', callUs: 1e6, returnUs: 1_010_000, isWrite: true, value: 'v101' }],
    [3_000, CLIENT, { ...operation, node: 'n2', callUs: 2_990_000, returnUs: 3e6, words: 'get on n2 returns v100' }],
    [3_000, -1, { type: 'value-life', value: 'v101', node: 'n1', copies }],
  ];
}
