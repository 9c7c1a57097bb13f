import { describe, expect, it } from 'vitest';
import { RARE_MARK } from '../../src/faults/rare-points.ts';
import { MS, SECOND } from '../../src/sim/time.ts';
import { type FaultBench, fault, faultBench } from './bench.ts';

/** When each ping of host 1 reaches host 0, with its number. Every host pings every 10 ms. */
function arrivals({ world }: FaultBench) {
  const arrived: { atUs: number; id: number }[] = [];
  world.network.taps.push({
    onSend() {},
    onDeliver: (from, to, { id0 }) => void (from === 1 && to === 0 && arrived.push({ atUs: world.nowUs, id: id0 })),
  });
  return arrived;
}

describe('net.hold', () => {
  function held(params: Record<string, string | number>) {
    const bench = faultBench([fault('net.hold', { at: 25 * MS, durationUs: 20 * MS, params })]);
    const arrived = arrivals(bench);
    bench.world.runUntil(100 * MS);
    return arrived;
  }
  const idsOf = (arrived: { id: number }[]) => arrived.map(({ id }) => id).slice(0, 7);

  it('loses the kind that it names, while it lasts', () => {
    expect(idsOf(held({ kind: 'ping', until: 'lost' }))).toEqual([1, 2, 5, 6, 7, 8, 9]);
  });

  it('lets other kinds and the other direction pass', () => {
    expect(idsOf(held({ kind: 'pong', until: 'lost' }))).toEqual([1, 2, 3, 4, 5, 6, 7]);
    expect(idsOf(held({ kindsPercent: 100, until: 'lost', direction: 'out' }))).toEqual([1, 2, 3, 4, 5, 6, 7]);
  });

  it('delays packets behind later ones', () => {
    expect(idsOf(held({ kindsPercent: 100, delayUs: 35 * MS }))).toEqual([1, 2, 5, 6, 3, 7, 4]);
  });

  it('lets a packet meet a timer of its receiver', () => {
    const bench = faultBench([fault('net.hold', { at: 25 * MS, params: { kind: 'ping', until: 'timer' } })]);
    const arrived = arrivals(bench);
    bench.machine(0).cancelTimer(0);
    bench.machine(0).setTimer(1, 77 * MS, 77 * MS, 0);
    bench.world.runUntil(80 * MS);
    const late = arrived.filter(({ id }) => id >= 3 && id <= 7);
    expect(late.map(({ atUs }) => Math.abs(atUs - 77 * MS) < 3 * MS)).toEqual([true, true, true, true, true]);
  });
});

describe('changes of state', () => {
  it('bring one old packet of each sender and kind again, and routine work brings none', () => {
    const bench = faultBench([fault('net.echo-on-change', { at: 50 * MS })]);
    const arrived = arrivals(bench);
    const repeated = () => arrived.length - new Set(arrived.map(({ id }) => id)).size;
    bench.world.runUntil(205 * MS);
    expect(repeated()).toBe(0);
    for (const mark of ['elected', 'elected', 'ack']) bench.machine(0).reached(mark);
    bench.world.runUntil(305 * MS);
    expect(repeated()).toBe(1);
  });

  it('trigger a fault on the host that has one, whatever the point is called', () => {
    const trigger = { kind: 'on', mark: RARE_MARK, nth: 1, host: -1, delayUs: 0, after: 'net.flap' } as const;
    const target = { kind: 'role', role: 'reacher', index: 0 } as const;
    const bench = faultBench([fault('net.flap', { at: 50 * MS }), fault('host.down', { trigger, target })]);
    bench.world.runUntil(SECOND);
    expect(bench.nemesis.fired).toEqual(['net.flap']);
    bench.machine(2).reached('elected');
    bench.world.runUntil(SECOND + 1);
    expect([0, 1, 2].map((host) => bench.machine(host).isUp)).toEqual([true, true, false]);
  });
});
