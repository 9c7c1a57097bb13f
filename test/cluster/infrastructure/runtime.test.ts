import { describe, expect, it } from 'vitest';
import { DurableLog } from '../../../src/cluster/infrastructure/runtime/durable-log.ts';
import { Failure } from '../../../src/cluster/infrastructure/runtime/failure.ts';
import { method } from '../../../src/cluster/infrastructure/runtime/packet.ts';
import { Service } from '../../../src/cluster/infrastructure/runtime/service.ts';
import { retry, sleep, type Task } from '../../../src/cluster/infrastructure/runtime/tasks.ts';
import { HOUR, MINUTE, SECOND } from '../../../src/sim/time.ts';
import { Rig } from './rig.ts';

const NAP = method<number, void>('test.nap');

class Napper extends Service {
  protected override *main(): Task {
    yield* sleep(1);
    this.serve(NAP, sleep);
  }
}

const napping = (): Rig => new Rig([(host) => new Napper(host)]);

describe('a task', () => {
  it('ends without its finally when it is killed, and takes the process along when it fails', () => {
    const rig = new Rig([]);
    const cleaned: string[] = [];
    function* work(name: string, us: number): Task {
      try {
        yield* sleep(us);
        throw new Failure('bad', `${name} has failed`);
      } finally {
        cleaned.push(name);
      }
    }
    rig.client.spawn(work('killed', 1)).kill();
    rig.client.spawn(work('late', 3));
    rig.client.spawn(work('early', 2));
    rig.pass(SECOND);
    expect([cleaned, rig.clientHost.isUp, rig.clientHost.journal.at(-1)?.text]).toEqual([
      ['early'],
      false,
      'early has failed',
    ]);
  });

  it('is retried with doubling pauses', () => {
    const rig = new Rig([]);
    rig.run(retry({ attempts: 4, pauseUs: SECOND, pauseUsMax: 3 * SECOND }, () => rig.client.call(-1, NAP, 0, HOUR)));
    expect(rig.world.nowUs).toBe((1 + 1 + 2 + 3) * SECOND);
  });
});

describe('a call', () => {
  it('is reset by a crash, refused by a host without the process, and times out on one without power', () => {
    const rig = napping();
    const nap = () => rig.client.call(0, NAP, MINUTE, HOUR);
    const outcomes = rig.begin(nap());
    rig.pass(SECOND);
    rig.host(0).stop('crash');
    rig.pass(SECOND / 10);
    outcomes.push(rig.run(nap()));
    rig.host(0).powerLoss('off', 'mix');
    outcomes.push(rig.run(nap()));
    expect(outcomes).toMatchObject([{ code: 'ECONNRESET' }, { code: 'ECONNREFUSED' }, { code: 'ETIMEDOUT' }]);
  });

  it('enters the trace hash with every value of its body (R24a)', () => {
    const hashOf = (value: unknown): string => {
      const rig = napping();
      rig.run(rig.client.call(0, method('test.unknown'), { rows: [[value]] }, HOUR));
      return rig.world.trace.hash();
    };
    const plain = [0, 1, 2 ** 32, 0.5, 0.25, true, false, null, undefined, '', '1', 'ab', 'ba', 'aab', 'bab'];
    const values = [...plain, [], {}, [1, 2], [2, 1], [[1], 2], new Map([[1, 2]]), new Map([[1, 3]])];
    expect(new Set([...values, ...structuredClone(values)].map(hashOf)).size).toBe(values.length);
  });

  it('costs few events while it lasts, and none afterwards', () => {
    const rig = napping();
    expect(rig.run(rig.client.call(0, NAP, 10 * MINUTE, HOUR))).toBeUndefined();
    rig.pass(HOUR);
    expect(rig.world.events).toBeLessThan(60);
  });
});

describe('a durable log', () => {
  function reopened(damagedAt: number): unknown[] {
    const rig = new Rig([]);
    const log = new DurableLog<string>(rig.client, 'log');
    for (const task of [
      log.open(),
      log.append('a'),
      log.replace(['b']),
      log.append('c'),
      log.append('ü'.repeat(5_000)),
    ]) {
      rig.run<unknown>(task);
    }
    rig.clientHost.disk.poke('log', damagedAt, Uint8Array.of(255), true);
    rig.restart(0);
    const outcomes = rig.begin(new DurableLog(rig.client, 'log').open());
    rig.pass(SECOND);
    return [...outcomes, ...rig.clientHost.journal.map(({ text }) => text)];
  }

  it('drops a torn last batch, stops at damage before it, and needs nothing that was replaced', () => {
    expect(reopened(4 * 4_096)).toEqual([['b', 'c']]);
    expect(reopened(2 * 4_096 + 17)).toEqual(['log is damaged at byte 8192']);
    expect(reopened(17)).toEqual([['b', 'c', 'ü'.repeat(5_000)]]);
  });
});
