import type { Engine } from '../../engine/engine.ts';
import { type AwaitedCall, awaitedCall, NEW_FUNCTION } from '../../faults/call-marks.ts';
import { isNamed, shortName } from '../../plan/own-code.ts';
import { LimitReached } from '../../programs/linux/abi.ts';
import type { CodeMapping, OnHit, Thread } from '../../programs/linux/tasks/tasks.ts';
import { MS } from '../../sim/time.ts';
import type { OwnBinary } from './own-binary.ts';

/** A fault comes between two events, so the thread that has triggered it stays at the call until the next one. */
const UNTIL_FAULT_NS = 1_000;
/** Each call stops its thread twice, so a failpoint in a busy loop would keep a run going for hours. */
const CALLS_MAX = 1_000_000;

const machineOf = ({ process }: Thread) => process.job.surroundings.machine;

/** The addresses at which the chosen functions begin, in ascending order, and the names of those at each. */
export function entriesOf(
  own: OwnBinary,
  isChosen: (name: string) => boolean,
): { addresses: number[]; names: string[][] } {
  const { functions, entries } = own.code();
  const all = functions.flatMap(({ name }, index) =>
    isChosen(name) ? entries[index]!.map((at) => ({ at, name })) : [],
  );
  const byAddress = Map.groupBy(
    all.sort((one, other) => one.at - other.at),
    ({ at }) => at,
  );
  return {
    addresses: [...byAddress.keys()],
    names: [...byAddress.values()].map((each) => each.map(({ name }) => name)),
  };
}

/** Reports the calls that a plan waits for as marks, so that any fault can be triggered by one. */
export class Failpoints {
  private readonly named: readonly AwaitedCall[];
  private readonly ofNewCode: readonly AwaitedCall[];
  private readonly engine: Engine;
  /** By host, the functions that it has called. */
  private readonly called = new Map<number, Set<string>>();
  private calls = 0;

  constructor(engine: Engine) {
    const { faults, mustReach } = engine.plan;
    const triggers = faults.flatMap(({ trigger, endsOn }) => [trigger, endsOn]);
    const marks = new Set([...triggers.flatMap((on) => (on?.kind === 'on' ? [on.mark] : [])), ...mustReach]);
    const awaited = [...marks].flatMap((mark) => awaitedCall(mark) ?? []);
    this.engine = engine;
    this.named = awaited.filter(({ name }) => name !== NEW_FUNCTION);
    this.ofNewCode = awaited.filter(({ name }) => name === NEW_FUNCTION);
  }

  watch(thread: Thread, code: CodeMapping, own: OwnBinary): void {
    for (const call of this.named) {
      const { addresses, names } = entriesOf(own, (name) => isNamed(name, call.name));
      own.watch(thread, code, addresses, (caller, index) => this.onCall(caller, call, names[index]![0]!));
    }
    if (this.engine.nemesis.hasStopped || this.ofNewCode.length === 0) return;
    const called = this.called.get(machineOf(thread).id) ?? new Set();
    this.called.set(machineOf(thread).id, called);
    const { addresses, names } = entriesOf(own, (name) => !called.has(name));
    own.watch(thread, code, addresses, (caller, index) => {
      const fresh = names[index]!.filter((name) => !called.has(name));
      for (const name of fresh) called.add(name);
      return fresh.length > 0 ? this.onFirstCall(caller, fresh[0]!) : 'remove';
    });
  }

  private onCall(thread: Thread, call: AwaitedCall, name: string): ReturnType<OnHit> {
    const { nemesis, plan, world } = this.engine;
    if (++this.calls > CALLS_MAX) throw new LimitReached(`calls ${name} too often for a failpoint`);
    if (this.triggers(thread, call, name)) return UNTIL_FAULT_NS;
    const mayEndFault = !nemesis.hasStopped && plan.faults.some(({ endsOn }) => endsOn?.mark === call.mark);
    return mayEndFault || nemesis.triggers.awaiting(call.mark) > 0 || !world.marks.has(call.mark) ? 'pass' : 'remove';
  }

  private onFirstCall(thread: Thread, name: string): ReturnType<OnHit> {
    if (this.engine.nemesis.hasStopped) return 'remove';
    return this.ofNewCode.filter((call) => this.triggers(thread, call, name)).length > 0 ? UNTIL_FAULT_NS : 'remove';
  }

  /** Reports a call, and returns whether a fault has been waiting for this one. */
  private triggers(thread: Thread, { mark, fromMs }: AwaitedCall, name: string): boolean {
    const { nemesis, world } = this.engine;
    if (world.nowUs < Math.max(this.engine.subject.bootUs ?? 0, nemesis.originUs + fromMs * MS)) return false;
    const before = nemesis.triggers.awaiting(mark);
    world.mark(mark, machineOf(thread).id);
    if (nemesis.triggers.awaiting(mark) === before) return false;
    thread.process.job.steps?.reachesFailpoint(shortName(name));
    return true;
  }
}
