import { SECOND } from '../../sim/time.ts';
import { choice, defineKind, HOUR_US, number, UNTREATED } from '../kind.ts';
import { fired, later, refused, type Strike } from '../strike.ts';
import { endProcess } from './process.ts';

/** Other processes and queries take cores and memory of a host, which the plan has to give it. */
const NO_CPU = 'the plan gives the hosts no CPU and no memory (hosts)';

/** A process of its own on the host, with that many threads that never rest. */
export const LOAD_CPU = defineKind({
  kind: 'load.cpu',
  words: 'another program on the host uses the processor',
  isMild: true,
  ...UNTREATED,
  faultClass: 'A',
  lasts: 'lasting',
  targets: 'replicas',
  params: [number('threads', 1, 1_000, 4)],
  random: { never: 'needs hosts with a CPU, which runs with random faults never have' },
  strike(strike) {
    const ends: (() => void)[] = [];
    for (const host of strike.hosts) {
      const threads = strike.machine(host).cpu.model?.threads;
      if (threads === undefined) return refused(NO_CPU);
      const spec = { owner: 'other', command: strike.fault.label, symbol: `${strike.fault.label}::main` } as const;
      for (let count = strike.number('threads'); count > 0; count--) {
        const thread = threads.spawn(spec, Number.POSITIVE_INFINITY, () => {});
        ends.push(() => threads.end(thread));
      }
    }
    return fired(() => {
      for (const end of ends) end();
    });
  },
});

/**
 * Clients outside the simulated hosts that run a statement against a replica again and again. They begin within a second
 * and one pause of each other; with `staggerUs` each that much after the one before.
 */
export const LOAD_QUERY = defineKind({
  kind: 'load.query',
  words: 'queries of people and programs read a lot, or hold locks',
  isMild: true,
  ...UNTREATED,
  faultClass: 'A',
  lasts: 'lasting',
  targets: 'replicas',
  params: [
    number('sessions', 1, 1_000, 5),
    number('scanUs', 1, HOUR_US, 500_000),
    number('readBytes', 0, 1_099_511_627_776, 0),
    number('thinkUs', 1, HOUR_US, 100_000),
    number('locks', 0, 1, 0),
    number('staggerUs', 0, HOUR_US, 0),
  ],
  random: { never: 'needs hosts with a CPU, which runs with random faults never have' },
  strike(strike) {
    const { load } = strike.surface;
    if (load === undefined) return refused(NO_CPU);
    const spec = {
      user: strike.fault.label,
      scanUs: strike.number('scanUs'),
      readBytes: strike.number('readBytes'),
      thinkUs: strike.number('thinkUs'),
      locks: strike.number('locks') === 1,
    };
    const ends: (() => void)[] = [];
    const count = strike.number('sessions');
    const staggerUs = strike.number('staggerUs');
    for (const host of strike.hosts) {
      for (let index = 0; index < count; index++) {
        const spreadUs = strike.draw(index, host) % (spec.thinkUs + SECOND);
        const end = load.connect(host, spec, index * staggerUs + spreadUs);
        if (end === null) return refused(NO_CPU);
        ends.push(end);
      }
    }
    return fired(() => {
      for (const end of ends) end();
    });
  },
});

/** A process on the host, or a leak within the server, takes memory; who allocates while it is short stalls. */
export const LOAD_MEMORY = defineKind({
  kind: 'load.memory',
  words: 'memory gets short on the host',
  isMild: true,
  ...UNTREATED,
  faultClass: 'A',
  lasts: 'lasting',
  targets: 'replicas',
  params: [
    choice('owner', ['server', 'other'], 'other'),
    number('percent', 0, 100, 0),
    number('growthBytes', 0, 1_099_511_627_776, 0),
    number('limitPercent', 1, 100, 100),
    number('stallUs', 0, HOUR_US, 0),
    number('everyUs', 1, HOUR_US, 5_000_000),
  ],
  random: { never: 'needs hosts with memory, which runs with random faults never have' },
  strike(strike) {
    const { label } = strike.fault;
    const server = strike.choice('owner') === 'server';
    for (const host of strike.hosts) {
      const memory = strike.machine(host).cpu.model?.memory;
      if (memory === undefined) return refused(NO_CPU);
      memory.hold(label, {
        owner: server ? 'server' : 'other',
        command: label,
        baseBytes: Math.floor((memory.totalBytes * strike.number('percent')) / 100),
        bytesPerS: strike.number('growthBytes'),
        limitBytes: Math.floor((memory.totalBytes * strike.number('limitPercent')) / 100),
      });
      const stallUs = strike.number('stallUs');
      if (stallUs > 0) memory.stall = { stallUs, everyUs: strike.number('everyUs') };
    }
    const end = (): void => {
      for (const host of strike.hosts) {
        const memory = strike.machine(host).cpu.model?.memory;
        memory?.release(label);
        if (memory !== undefined) memory.stall = null;
      }
    };
    return fired(end, -1, () => {
      for (const host of strike.hosts) killWhenOut(strike, host);
      return SECOND;
    });
  },
});

/** No page is left: the kernel kills the largest process, here the server when it is that. */
function killWhenOut(strike: Strike, host: number): void {
  const machine = strike.machine(host);
  const memory = machine.cpu.model?.memory;
  if (memory === undefined || memory.availableBytes() > 0 || !machine.isUp) return;
  const [server, ...others] = memory.resident(`${strike.service}-server`);
  if (server === undefined || others.some((other) => other.bytes > server.bytes)) return;
  strike.world.kernelLog(host, 'error', `Out of memory: Killed process (${server.command}) anon-rss:${server.bytes}`);
  endProcess(machine, 'oom-kill');
}

/** The clients issue operations faster: the pause after an answer is as the fault says. */
export const LOAD_WRITE = defineKind({
  kind: 'load.write',
  words: 'a client writes more often than before',
  isMild: true,
  ...UNTREATED,
  isPlayed: true,
  faultClass: 'A',
  lasts: 'lasting',
  targets: 'clients',
  params: [number('thinkUs', 1, HOUR_US, 10_000)],
  random: [],
  strike(strike) {
    const { load } = strike.surface;
    if (load === undefined) return refused('this system has no clients that could be paced');
    return strike.override('thinkUs', -1, (host, to) => load.pace(host, to));
  },
});

/** A function of the server has become slow: it takes CPU time in each of its events. */
export const PROCESS_HOT_FUNCTION = defineKind({
  kind: 'process.hot-function',
  words: 'one function of the server takes much longer than it should',
  ...UNTREATED,
  faultClass: 'A',
  lasts: 'lasting',
  targets: 'replicas',
  params: [number('cpuUs', 1, 10_000_000, 1_000)],
  random: { never: 'needs hosts with a CPU, which runs with random faults never have' },
  strike(strike) {
    const { label } = strike.fault;
    if (!strike.hosts.some((host) => strike.machine(host).isUp)) return later('no process runs there');
    for (const host of strike.hosts) {
      const { model } = strike.machine(host).cpu;
      if (model === null) return refused(NO_CPU);
      model.hotUs = strike.layers.push('hot', host, label, strike.number('cpuUs'));
    }
    return fired(() => {
      for (const host of strike.hosts) {
        const { model } = strike.machine(host).cpu;
        if (model !== null) model.hotUs = strike.layers.remove('hot', host, label, 0);
      }
    });
  },
});
