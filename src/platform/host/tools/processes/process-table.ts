import type { Machine } from '../../../../sim/host/machine.ts';
import { mixString } from '../../../../sim/mix.ts';
import type { Us } from '../../../../sim/time.ts';
import { type HostFleet, processOn } from '../../host-fleet.ts';
import type { Amounts } from '../../runtime.ts';
import type { Call } from '../../tool.ts';

export const MIB = 1_048_576;
export const SIGKILL = 9;
export const CHRONYD_PID = 512;
export const SSHD_PID = 540;
/** What is shown where the plan gives hosts no memory, and of processes whose memory nobody accounts. */
const NOMINAL = { hostBytes: 8_192 * MIB, processBytes: 4 * MIB } as const;

/** A process of a host, as /proc tells of it. */
export interface HostProcess {
  readonly pid: number;
  readonly parentPid: number;
  readonly user: string;
  readonly command: string;
  readonly startedUs: Us;
  readonly cpuUs: number;
  readonly bytes: number;
  readonly state: 'R' | 'S';
  readonly readBytes: number;
  readonly writtenBytes: number;
  /** Takes a signal that ends a process; absent where its end is not modelled. */
  readonly end?: (signal: number) => void;
}

/** Number of the server's process, in one life of it. */
export function serverPid({ incarnation }: { readonly incarnation: number }): number {
  return 1_000 + incarnation;
}

export function programOf(command: string): string {
  return (command.split(' ')[0] as string).replace(/^.*\//, '');
}

/** The name that the kernel keeps of a process: 15 characters of its program. */
export function shortName(command: string): string {
  return programOf(command).slice(0, 15);
}

/** There is no page cache in the account and no swap: what is not used is free. */
export function memoryOf(machine: Machine): { readonly total: number; readonly used: number; readonly free: number } {
  const memory = machine.cpu.model?.memory;
  const [total, used] = [memory?.totalBytes ?? NOMINAL.hostBytes, memory?.usedBytes() ?? 4 * NOMINAL.processBytes];
  return { total, used, free: total - used };
}

function idle(machine: Machine, pid: number, user: string, command: string): HostProcess {
  const use = { cpuUs: 0, bytes: NOMINAL.processBytes, readBytes: 0, writtenBytes: 0 };
  return { pid, parentPid: pid === 1 ? 0 : 1, user, command, startedUs: machine.boot.atUs, state: 'S', ...use };
}

/** The service's process; null while it does not run. It has the requests to the disk that nobody else accounts for. */
export function serverProcess(fleet: HostFleet, machine: Machine): HostProcess | null {
  if (!machine.isUp || !fleet.hasService(machine)) return null;
  const { counters } = machine.disk;
  const { user, command } = processOn(fleet, machine);
  const ofOthers = machine.jobs.all.reduce((sum, job) => sum + (job.ofService ? 0 : job.readBytes), 0);
  return {
    ...idle(machine, serverPid(machine), user, command),
    startedUs: machine.startedUs,
    cpuUs: machine.cpu.processUs(),
    bytes: machine.cpu.model?.memory.resident(fleet.program)[0]?.bytes ?? NOMINAL.processBytes,
    readBytes: counters.bytesRead - ofOthers,
    writtenBytes: counters.bytesWritten,
    end: (signal) => {
      // A process that hangs never comes to its handler.
      if (machine.paused && signal !== SIGKILL) return;
      fleet.stopping?.(machine, 'kill');
      machine.stop(signal === SIGKILL ? 'crash' : 'exit');
    },
  };
}

/** Processes that take cores or memory beside the server. */
function neighbours(fleet: HostFleet, machine: Machine): HostProcess[] {
  const { model, usPerEvent, busyUs } = machine.cpu;
  const named = (command: string): HostProcess =>
    idle(machine, 4_000 + ((mixString(0, command) >>> 0) % 3_000), 'batch', command);
  // Without modelled cores events cost time only while somebody else has the CPU: all that the service does not get of it.
  if (model === null)
    return usPerEvent === 0 ? [] : [{ ...named('other-work'), state: 'R', cpuUs: fleet.world.nowUs - busyUs }];
  const { threads, memory } = model;
  threads.settle();
  const running = threads.running.filter(({ owner }) => owner === 'other');
  const resident = memory.resident(fleet.program).slice(1);
  return [...new Set([...running, ...resident].map(({ command }) => command))].map((command) => {
    const own = running.filter((thread) => thread.command === command);
    return {
      ...named(command),
      state: own.length > 0 ? 'R' : 'S',
      cpuUs: threads.byCommand.get(command) ?? 0,
      bytes: resident.find((each) => each.command === command)?.bytes ?? NOMINAL.processBytes,
      end: () => {
        for (const thread of own) threads.end(thread);
        memory.release(command);
      },
    };
  });
}

/** What is needed to look at a host. */
export type HostView = Pick<Call, 'fleet' | 'machine' | 'processes' | 'signal'>;

/** All processes of the host of a call, by number. */
export function processTable({ fleet, machine, processes, signal }: HostView): HostProcess[] {
  const { clock, jobs } = machine;
  const chronyd: HostProcess = {
    ...idle(machine, CHRONYD_PID, '_chrony', '/usr/sbin/chronyd -F 1'),
    end: (number) => clock.stopNtp(number === SIGKILL ? 'failed' : 'inactive'),
  };
  const all = [
    idle(machine, 1, 'root', '/lib/systemd/systemd'),
    clock.ntpState === 'active' ? chronyd : null,
    idle(machine, SSHD_PID, 'root', '/usr/sbin/sshd -D'),
    serverProcess(fleet, machine),
    ...neighbours(fleet, machine),
    ...(fleet.processes?.(machine) ?? []).map((each) => ({
      ...idle(machine, each.pid, each.user, each.command),
      ...each,
    })),
    ...jobs.running
      .filter((job) => !job.ofService)
      .map(({ pid, user, command, startedUs, readBytes }) => ({
        ...idle(machine, pid, user, command),
        startedUs,
        readBytes,
        end: () => jobs.kill(pid),
      })),
    ...(processes?.() ?? []).map((each) => ({
      ...idle(machine, each.pid, 'root', each.command),
      ...each,
      end: (number: number) => signal?.(each.pid, number),
    })),
  ];
  return all.filter((each) => each !== null).sort((left, right) => left.pid - right.pid);
}

/** Begins to measure what the program on a host uses. The result is read a second later. */
export function usageFromNow(fleet: HostFleet, machine: Machine): () => Amounts {
  const before = serverProcess(fleet, machine);
  return () => {
    const now = serverProcess(fleet, machine);
    const told = machine.isUp ? fleet.runtime.usage?.(machine) : undefined;
    if (told !== undefined || now === null) return told ?? { milliCpu: 0, bytes: 0 };
    const cpuUs = now.cpuUs - (now.pid === before?.pid ? before.cpuUs : 0);
    return { milliCpu: Math.ceil(cpuUs / 1_000), bytes: now.bytes };
  };
}
