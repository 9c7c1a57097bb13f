import { Failure } from '../../../../src/cluster/infrastructure/runtime/failure.ts';
import type { Service } from '../../../../src/cluster/infrastructure/runtime/service.ts';
import { attempt, sleep, type Task } from '../../../../src/cluster/infrastructure/runtime/tasks.ts';
import type { ProcessFactory } from '../../../../src/sim/api.ts';
import { stream } from '../../../../src/sim/random.ts';
import { MINUTE, MS, SECOND, type Us } from '../../../../src/sim/time.ts';
import { Rig } from '../rig.ts';
import type { Fault } from './faults.ts';

/** A store as the kit drives it: through its clients alone. */
export interface Store {
  readonly servers: readonly ProcessFactory[];
  /** What was acknowledged this close to the start of a fault may be lost. Absent: nothing may. */
  readonly forgetsUs?: Us;
  /** Adds all of these numbers or none. */
  write(client: Service, numbers: readonly number[]): Task<unknown>;
  read(client: Service, server: number): Task<readonly number[]>;
  /** Hands the servers to a supervisor, which from then on starts them instead of the kit. */
  supervise?(rig: Rig): void;
  prepare?(client: Service): Task<unknown>;
  /** Makes host 1 take over. With this, host 0 dies for good in the last fault. */
  failOver?(client: Service): Task<unknown>;
}

export type Breach = 'lost' | 'twice' | 'half' | 'refused but there' | 'unavailable';

interface Write {
  /** The first of its two. */
  readonly number: number;
  outcome: 'acknowledged' | 'refused' | 'unknown';
  endedUs: Us;
}

const WRITERS = 3;
const WRITES_EACH = 6;

/** Three clients write while a fault strikes, twice. What is left is read before and after a cold restart. */
export function trial(store: Store, fault: Fault, seed: number): { breaches: Breach[]; writes: Write[] } {
  const rig = new Rig(store.servers, seed);
  const chance = stream(seed, 'kit');
  const writes: Write[] = [];
  const struckUs: Us[] = [];
  store.supervise?.(rig);
  if (store.prepare !== undefined) rig.run(store.prepare(rig.client));
  for (const label of ['first', 'last']) {
    const awaited = writes.length + WRITERS + chance.int(1, 6);
    for (let nth = 0; nth < WRITERS; nth++) rig.begin(writer(rig, store, writes));
    // By state and not by time, so that writes are under way whatever the store's speed (R17).
    while (writes.length < awaited) rig.world.step();
    rig.pass(chance.int(0, 2 * MS));
    struckUs.push(rig.world.nowUs);
    fault(rig, label);
    if (label === 'last' && store.failOver !== undefined) rig.host(0).powerLoss('for good', 'mix');
    else revive(rig, store, 0);
    rig.pass(MINUTE);
  }
  const server = store.failOver === undefined ? 0 : 1;
  const resumed = rig.run(store.failOver?.(rig.client) ?? store.write(rig.client, [-2, -1]));
  rig.pass(MINUTE);
  const before = rig.run(store.read(rig.client, server));
  rig.host(server).powerLoss('cold restart', 'unreadable');
  revive(rig, store, server);
  rig.pass(store.supervise === undefined ? SECOND : 5 * SECOND);
  const after = rig.run(store.read(rig.client, server));
  if (resumed instanceof Failure || before instanceof Failure || after instanceof Failure) {
    return { breaches: ['unavailable'], writes };
  }
  const mayForget = ({ endedUs }: Write) => struckUs.some((atUs) => Math.abs(atUs - endedUs) < (store.forgetsUs ?? 0));
  const breaches = [before, after].flatMap((found) => writes.flatMap((each) => judge(each, found, mayForget(each))));
  return { breaches: before.every((number) => after.includes(number)) ? breaches : [...breaches, 'lost'], writes };
}

function revive(rig: Rig, store: Store, host: number): void {
  rig.host(host).powerOn(0);
  if (store.supervise === undefined) rig.host(host).start();
}

function* writer(rig: Rig, store: Store, writes: Write[]): Task {
  for (let nth = 0; nth < WRITES_EACH; nth++) {
    const write: Write = { number: 2 * writes.length, outcome: 'unknown', endedUs: 0 };
    writes.push(write);
    const answer = yield* attempt(store.write(rig.client, [write.number, write.number + 1]));
    write.endedUs = rig.world.nowUs;
    if (!(answer instanceof Failure)) write.outcome = 'acknowledged';
    else if (!answer.isUncertain) write.outcome = 'refused';
    // The last ones come when the fault is over, and have no excuse.
    if (answer instanceof Failure || nth === WRITES_EACH - 2) yield* sleep(6 * SECOND);
  }
}

function judge({ number, outcome }: Write, found: readonly number[], mayForget: boolean): Breach[] {
  const [first = 0, second = 0] = [number, number + 1].map((wanted) => found.filter((each) => each === wanted).length);
  if (first > 1 || second > 1) return ['twice'];
  if (first !== second) return ['half'];
  if (first === 1) return outcome === 'refused' ? ['refused but there'] : [];
  return outcome === 'acknowledged' && !mayForget ? ['lost'] : [];
}
