/** Runs the store as a protocol on three nodes. Its data is outside the simulation, so that a run costs little. */

import { systemOf } from '../../../src/commands/explore/seeds.ts';
import type { System } from '../../../src/engine/system.ts';
import { type Call, defineProtocol, type Host, message } from '../../../src/library/firedrill.ts';
import type { FaultPlan } from '../../../src/plan/plan.ts';
import { runOn } from '../../../src/system/prepare/system.ts';
import type { Json } from '../stores.ts';
import { type Combination, NODES } from './combinations.ts';
import { Oracle } from './oracle.ts';
import { isRead, SILENCE, Store } from './store.ts';

const DURATION_MS = 1_500;
const TICK_US = 250_000;
const BURST: FaultPlan = {
  label: 'burst',
  kind: 'load.burst',
  trigger: { kind: 'at', atUs: 300_000 },
  target: { kind: 'hosts', hosts: [0] },
  durationUs: 0,
  params: { writes: 5 },
};

const nowMs = (host: Host): number => host.wallUs() / 1_000;

/** One run. Without `misbehaves` the members are only slow to start. */
class Trial {
  readonly store: Store;
  readonly oracle: Oracle;
  lastMs = 0;
  private readonly how: Combination;
  private readonly misbehaves: boolean;
  private middleMs = Infinity;
  private hasRestarted = false;

  constructor(how: Combination, misbehaves: boolean) {
    this.how = how;
    this.misbehaves = misbehaves;
    this.store = new Store(how);
    this.oracle = new Oracle(how, this.store);
  }

  node(host: Host) {
    const { how, store, oracle } = this;
    const isSlow = (host.incarnation > 1 || how.isFirstStartSlow) && how.members.includes(host.id);
    const readyMs = nowMs(host) + (isSlow ? how.startMs : 0);
    const seen = new Set<number>();
    // The state of a node is read after its events, so it needs some.
    const tick = (): void => void (how.hasState && host.setTimer(0, TICK_US, TICK_US, 0));
    if (host.incarnation > 1 && !this.hasRestarted) this.restart(nowMs(host));
    return {
      onStart: tick,
      onTimer: tick,
      state: () => (nowMs(host) < readyMs ? null : store.stateOf(host.id)),
      onMessage: (from: number, { body: { id, input } }: Json): void => {
        if (seen.has(id)) return;
        seen.add(id);
        this.lastMs = nowMs(host);
        const isReady = this.lastMs >= readyMs;
        if (isReady) this.middleMs = Math.min(this.middleMs, this.lastMs + DURATION_MS / 2);
        this.reach(this.lastMs < this.middleMs ? 'start' : 'middle');
        const answer = isReady ? store.perform(host.id, input, this.lastMs) : { output: SILENCE };
        oracle.hasDiffered ||= isReady && answer.output === SILENCE;
        // A write without an answer could explain a wrong read, which the oracle does not allow for.
        if (answer.output !== SILENCE || how.refuses || !isRead(input))
          host.send(from, message('answer', { id, ...answer }));
      },
    };
  }

  adapter(host: Host) {
    let open: Call | undefined;
    return {
      perform: (call: Call): void => {
        open = call;
        this.oracle.onCall(call.input);
        host.send(call.node, message('request', { id: call.id, input: call.input }));
      },
      onMessage: (_: number, { body: { id, output, right } }: Json): void => {
        const call = open;
        if (call === undefined || id !== call.id) return;
        open = undefined;
        if (output === SILENCE) return void call.notDone('unavailable');
        const isFlag = call.input.op === 'cas' && !('revisions' in this.how.workload);
        const [given, expected] = [output, right].map((each) => (isFlag ? Boolean(each) : each));
        this.oracle.onAnswer(call.input, given, expected, nowMs(host));
        call.ok(given);
      },
    };
  }

  private reach(moment: Combination['from']): void {
    if (this.misbehaves && moment === this.how.from) this.store.misbehave(this.lastMs);
  }

  private restart(atMs: number): void {
    this.hasRestarted = true;
    this.oracle.probe('before the restart', atMs);
    if (this.how.endsAtRestart) this.store.behave();
    this.reach('restart');
    this.oracle.probe('after the restart', atMs);
  }
}

export interface Ending {
  /** `passed`, or else the check that failed or the verdict. */
  readonly verdict: string;
  readonly hasFailed: boolean;
  readonly oracle: Oracle;
}

/** Runs the same plan without the misbehaviour and with it. */
export async function runBoth(how: Combination): Promise<{ control: Ending; wrong: Ending }> {
  let trial = new Trial(how, false);
  const system: System = await systemOf(
    defineProtocol({
      services: Object.fromEntries(NODES.map((name) => [name, (host: Host) => trial.node(host)])),
      workload: {
        ...how.workload,
        clients: how.clients,
        adapter: (host) => trial.adapter(host),
        timeoutMs: 300,
        everyMs: 40 * how.clients,
      },
      ...(how.hasState && { state: (node: ReturnType<Trial['node']>) => node.state() }),
      faults: [],
      finalRestart: how.finalRestart,
      durationMs: DURATION_MS,
      timeoutMs: 10_000,
    }),
  );
  const run = async (seed: number, misbehaves: boolean): Promise<Ending> => {
    trial = new Trial(how, misbehaves);
    // A plan without faults would blame the adapter for a function that never works.
    const plan = { ...system.draw(seed), faults: [BURST], settings: { clients: how.clients } };
    const { result } = await runOn(system, plan, { recording: false });
    trial.oracle.probe('at the end', trial.lastMs);
    return {
      verdict: result.findings[0]?.site ?? result.verdict,
      hasFailed: result.verdict === 'failed',
      oracle: trial.oracle,
    };
  };
  // Only some seeds use leases.
  for (let seed = how.seed; ; seed += 1_000) {
    const control = await run(seed, false);
    const lacksLeases = how.functions.includes('leased') && trial.store.truth.leases.size === 0;
    if (!lacksLeases || control.verdict !== 'passed') return { control, wrong: await run(seed, true) };
  }
}
