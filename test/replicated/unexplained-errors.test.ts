/** Stores whose data is right, and that fail some operations. */
import { describe, expect, it } from 'vitest';
import { systemOf } from '../../src/commands/explore/seeds.ts';
import { type Call, defineProtocol, type Host, message, type WorkloadKind } from '../../src/library/firedrill.ts';
import { readFacts } from '../../src/plan/finding-facts.ts';
import type { FaultPlan } from '../../src/plan/plan.ts';
import { CheckSum } from '../../src/report/checked.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import type { Json } from './stores.ts';
import { Replica } from './wrong-stores/replica.ts';

const [ERROR, REFUSAL] = ['unexplained error', 'unexplained refusal'];

interface Asked {
  readonly input: Json;
  readonly ms: number;
  readonly node: number;
}

interface Case {
  /** Returns how the node fails the operation, if it does. A protocol's only error of unknown outcome is a timeout. */
  readonly fails?: (asked: Asked) => 'error' | 'refusal' | false;
  readonly workload?: WorkloadKind & { readonly clients?: number };
  readonly isFromFirstRun?: true;
  readonly nodes?: number;
  readonly termAt?: (ms: number) => number;
  readonly faults?: readonly FaultPlan[];
}

const faultOf = (kind: string, atMs: number, forMs: number, params = {}): FaultPlan => ({
  label: kind,
  kind,
  trigger: { kind: 'at', atUs: 1_000 * atMs },
  target: { kind: 'hosts', hosts: [0] },
  durationUs: 1_000 * forMs,
  params,
});
const EARLY_PAUSE = faultOf('process.pause', 200, 10);

function adapter(host: Host) {
  let open: Call;
  return {
    perform(call: Call) {
      open = call;
      host.send(call.node, message('request', { id: call.id, input: call.input }));
    },
    onMessage(_: number, { body: { id, output, failure } }: Json) {
      if (id !== open.id) return;
      if (failure === 'refusal') open.notDone('overloaded');
      else open.ok(output);
    },
  };
}

async function runOf(given: Case) {
  const { fails, workload = { kind: 'set' }, nodes = 1, termAt, faults = [EARLY_PAUSE] } = given;
  let [data, position, isOn] = [new Replica(), 0, given.isFromFirstRun === true];
  const node = (host: Host) => {
    const nowMs = (): number => host.monotonicUs() / 1_000 - beganMs;
    const beganMs = host.monotonicUs() / 1_000;
    return {
      state: () => ({ role: host.id === 0 ? 'leader' : 'follower', term: termAt!(nowMs()) }) as const,
      onMessage(from: number, { body: { id, input } }: Json) {
        const failure = isOn && fails?.({ input, ms: nowMs(), node: host.id });
        const isRead = ['get', 'read', 'list'].includes(input.op);
        const perform = () => (isRead ? data.read(input, 0) : data.apply({ input, position: ++position, atMs: 0 }));
        if (failure === 'error') return;
        const output = failure ? null : perform();
        host.send(from, message('answer', { id, failure, output: input.op === 'cas' ? Boolean(output) : output }));
      },
    };
  };
  const system = await systemOf(
    defineProtocol({
      services: Object.fromEntries(['n1', 'n2', 'n3'].slice(0, nodes).map((name) => [name, node])),
      workload: { ...workload, adapter, everyMs: 50, timeoutMs: 40 },
      ...(termAt && { state: (each: ReturnType<typeof node>) => each.state() }),
      faults: ['process.pause'],
      finalRestart: false,
      durationMs: 2_000,
      timeoutMs: 10_000,
    }),
  );
  [data, isOn] = [new Replica(), true];
  const plan = { ...system.draw(1), faults, settings: {} };
  return (await runOn(system, plan, { recording: false })).result;
}

async function endOf(given: Case): Promise<string> {
  const { findings, verdict } = await runOf(given);
  return [...new Set(findings.map(({ site }) => site))].join() || verdict;
}

/** One operation of this kind fails, well after the early pause. */
function once(how: 'error' | 'refusal', op: string): Case['fails'] {
  let count = 0;
  const writes = ({ steps }: Json): boolean => steps?.some((step: Json) => step.op === 'append') ?? true;
  return ({ input, ms }) =>
    ms > 400 && input.op === op && writes(input) && ++count === (op === 'release' ? 2 : 9) && how;
}

const during =
  (fromMs: number, untilMs: number): Case['fails'] =>
  ({ ms }) =>
    ms >= fromMs && ms < untilMs && 'error';

const TRANSACTIONS = { kind: 'transactions', isolation: 'strict-serializable' } as const;

describe('in a calm window', () => {
  it.each<[WorkloadKind, string]>([
    [{ kind: 'key-value' }, 'put'],
    [{ kind: 'register' }, 'get'],
    [{ kind: 'log', partitions: 2 }, 'append'],
    [{ kind: 'set' }, 'add'],
    [{ kind: 'lock' }, 'release'],
    [TRANSACTIONS, 'transact'],
  ])('a single error fails a run of %o', async (workload, op) => {
    expect(await endOf({ workload })).toBe('passed');
    expect(await endOf({ workload: { ...workload, clients: 1 }, fails: once('error', op) })).toBe(ERROR);
  });

  it('a store that sheds load needs the line that its failure prints, which allows no other error', async () => {
    const { findings } = await runOf({ fails: once('refusal', 'add') });
    expect(readFacts(findings[0]!.args).hint).toContain("allow: ['unexplained refusal']");
    const workload = { kind: 'set', allow: ['unexplained refusal'] } as const;
    expect(await endOf({ workload, fails: once('refusal', 'add') })).toBe('passed');
    expect(await endOf({ workload, fails: once('error', 'add') })).toBe(ERROR);
  });

  it('a transaction may be refused only beside another', async () => {
    expect(await endOf({ workload: TRANSACTIONS, fails: once('refusal', 'transact') })).toBe('passed');
    expect(await endOf({ workload: { ...TRANSACTIONS, clients: 1 }, fails: once('refusal', 'transact') })).toBe(
      REFUSAL,
    );
  });

  it('a follower may refuse all writes', async () => {
    const fails: Case['fails'] = ({ node, input }) => node > 0 && input.op === 'add' && 'refusal';
    expect(await endOf({ nodes: 3, termAt: () => 1, fails, isFromFirstRun: true })).toBe('passed');
  });
});

it('errors pass during a fault, and until the node serves again', async () => {
  const slow = faultOf('net.degrade', 900, 200, { latencyUsMean: 2_000 });
  expect(await endOf({ fails: during(1_000, 1_600) })).toBe(ERROR);
  expect(await endOf({ fails: during(1_000, 1_600), faults: [slow] })).toBe('passed');
});

describe('in a cluster', () => {
  it('an election explains errors', async () => {
    const fails = during(1_200, 1_400);
    expect(await endOf({ nodes: 3, fails, termAt: () => 1 })).toBe(ERROR);
    expect(await endOf({ nodes: 3, fails, termAt: (ms) => (ms < 1_200 ? 1 : 2) })).toBe('passed');
  });

  it('whose terms are not known, only recurring errors fail a run with faults', async () => {
    let count = 0;
    const result = await runOf({ nodes: 3, fails: during(1_200, 1_400) });
    expect(result.verdict).toBe('passed');
    expect(new CheckSum().add(result).result().leftOut.join()).toContain('single errors under faults');
    expect(await endOf({ nodes: 3, fails: () => ++count % 6 === 0 && 'error' })).toBe(ERROR);
  });
});

it('the summary counts the answers, or says that no window was calm', async () => {
  const summaryOf = async (given: Case) => new CheckSum().add(await runOf(given)).result();
  const calm = await summaryOf({});
  expect(calm.checked).toContainEqual(expect.stringMatching(/^\d{3} answers in calm windows for unexplained errors$/));
  expect(calm.leftOut.join()).not.toContain('calm');
  let term = 0;
  const restless = await summaryOf({ termAt: () => ++term });
  expect(restless.checked.join()).not.toContain('calm');
  expect(restless.leftOut).toContain('unexplained errors, because no window was calm for long enough');
});
