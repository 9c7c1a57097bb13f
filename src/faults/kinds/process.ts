import type { Machine } from '../../sim/host/machine.ts';
import { SECOND } from '../../sim/time.ts';
import { choice, defineKind, number, UNTREATED } from '../kind.ts';
import { between, RESTART, SOON } from '../recipe.ts';
import { fired, later, type Strike } from '../strike.ts';

/** Ends a process as {@link Machine.stop} does; a paused host goes on first, so that its clocks do not stay stopped. */
export function endProcess(machine: Machine, cause: 'crash' | 'oom-kill' | 'exit'): void {
  machine.resume(true);
  machine.stop(cause);
}

/** What a program says that indexes past the end of a list; the journal of its own host alone has it. */
const PANIC = 'index out of bounds';

function activityOf(strike: Strike, host: number): string {
  const activity = strike.surface.activity?.(host) ?? '';
  return activity === '' ? '' : ` (${activity})`;
}

/** Ends processes. That of a model panics if it crashes: it says so in its host's journal, where there is one, and dies. */
export const PROCESS_CRASH = defineKind({
  kind: 'process.crash',
  words: 'the server process dies',
  stops: 'process',
  ways: ['kill'],
  strong: null,
  needs: [],
  excuses: ['absence'],
  isPlayed: true,
  isRepeatable: true,
  faultClass: 'A',
  lasts: 'lasting',
  targets: 'replicas',
  params: [
    choice('cause', ['crash', 'oom-kill', 'exit'], 'crash'),
    choice('restart', ['by-supervisor', 'at-end'], 'by-supervisor'),
  ],
  kernelLine: ({ cause }) => (cause === 'oom-kill' ? 'Out of memory: Killed process' : ''),
  random: [
    { weight: 4, params: { cause: ['crash', 'crash', 'oom-kill'] }, outOfAction: RESTART, durationUs: 0 },
    // No supervisor restarts a process that exited.
    { weight: 2, params: { cause: 'exit' }, outOfAction: RESTART, durationUsMax: 2 * SECOND },
  ],
  strike(strike) {
    const up = strike.hosts.filter((host) => strike.machine(host).isUp);
    if (up.length === 0) return later('no process runs there');
    const cause = strike.choice('cause') as 'crash' | 'oom-kill' | 'exit';
    const isKeptDown = strike.choice('restart') === 'at-end';
    for (const host of up) {
      const machine = strike.machine(host);
      machine.resume(true);
      if (cause === 'crash' && !strike.surface.hasPrograms)
        machine.log('error', () => `panic: ${PANIC}${activityOf(strike, host)}`);
      if (isKeptDown) endUnsupervised(machine, cause);
      else endProcess(machine, cause);
    }
    const { durationUs, endsOn } = strike.fault;
    return fired(isKeptDown || durationUs > 0 || endsOn !== undefined ? () => startAgain(strike, up) : null);
  },
});

/** A supervisor starts only a service that is enabled. An operator may still start this one. */
function endUnsupervised(machine: Machine, cause: 'crash' | 'oom-kill' | 'exit'): void {
  const { enabled } = machine;
  machine.enabled = false;
  endProcess(machine, cause);
  machine.enabled = enabled;
}

/** At the end of its duration a crash lets the process start, if no supervisor has done so. */
function startAgain(strike: Strike, hosts: readonly number[]): void {
  for (const host of hosts) {
    const machine = strike.machine(host);
    if (!machine.isUp && machine.powered && machine.enabled) machine.scheduleStart(0);
  }
}

export const PROCESS_PAUSE = defineKind({
  kind: 'process.pause',
  words: 'the host is paused, and later continues',
  describe: ({ jump }) => `the host is paused${jump === 0 ? ' with its timers' : ''}`,
  disturbs: 'progress',
  ways: ['pause'],
  strong: { jump: 1 },
  needs: [],
  excuses: ['absence', 'lag'],
  isPlayed: true,
  isRepeatable: true,
  faultClass: 'A',
  lasts: 'lasting',
  targets: 'hosts',
  params: [number('jump', 0, 1, 1)],
  random: [{ weight: 4, params: { jump: [0, 1] }, outOfAction: SOON }],
  strike(strike) {
    const running = strike.hosts.filter((host) => strike.machine(host).isUp && !strike.machine(host).paused);
    if (running.length === 0) return later('no process runs there');
    const jump = strike.number('jump') === 1;
    const paused = running.map((host) => ({ host, incarnation: strike.machine(host).incarnation }));
    for (const host of running) {
      strike.machine(host).process?.beforePause?.(() => jump && strike.draw(0, host) % 2 === 0);
      strike.machine(host).pause();
    }
    return fired(() => {
      for (const { host, incarnation } of paused) {
        if (strike.machine(host).incarnation === incarnation) strike.machine(host).resume(jump);
      }
    });
  },
});

export const PROCESS_SLOW_CPU = defineKind({
  kind: 'process.slow-cpu',
  words: 'the processor is busy with other work',
  disturbs: 'progress',
  ways: ['slow'],
  strong: null,
  needs: [],
  excuses: [],
  isPlayed: false,
  faultClass: 'A',
  lasts: 'lasting',
  targets: 'hosts',
  params: [number('cpuUsPerEvent', 1, 10_000_000, 2_000)],
  random: [{ weight: 2, params: { cpuUsPerEvent: between(100, 1_500) }, durationUsMax: 3 * SECOND }],
  strike(strike) {
    return strike.override('cpuUsPerEvent', 0, (host, to) => (strike.machine(host).cpu.usPerEvent = to));
  },
});

export const MEMORY_CORRUPT = defineKind({
  kind: 'memory.corrupt',
  words: 'the memory of the server is damaged',
  ...UNTREATED,
  faultClass: 'C',
  lasts: 'instant',
  targets: 'replicas',
  params: [],
  charged: 'memory',
  random: [{ weight: 1, outOfAction: RESTART }],
  strike(strike) {
    let struck = 0;
    for (const host of strike.hosts) {
      if (!strike.machine(host).isUp || !strike.surface.corruptMemory(host)) continue;
      strike.budget.happened(strike.fault, host);
      struck++;
    }
    return struck > 0 ? fired() : later('no process runs there');
  },
});

export const CLIENT_CRASH = defineKind({
  kind: 'client.crash',
  words: 'a client dies',
  stops: 'process',
  ...UNTREATED,
  faultClass: 'A',
  lasts: 'instant',
  targets: 'clients',
  params: [],
  random: [{ weight: 2, victims: 'clients' }],
  strike(strike) {
    const up = strike.hosts.filter((host) => strike.machine(host).isUp);
    if (up.length === 0) return later('no client runs there');
    for (const host of up) {
      strike.machine(host).resume(true);
      strike.surface.crashClient(host);
    }
    return fired();
  },
});
