/** What the kernel knows about a process that ends. */
import { posix } from 'node:path';
import { OTHER_THREADS_US } from '../../kernel/intake.ts';
import { programOf } from '../debugging/crash-scene.ts';
import type { ProcessEnd } from '../surroundings.ts';
import { signalName } from './signals.ts';
import { STANDARD_TOOLS } from './standard-tools.ts';
import type { Process } from './tasks.ts';

const OF_SYSTEM = /^\/(usr\/)?s?bin\//;
const INTERPRETER = /^(python|node|java|perl|ruby)/;

/** An interpreter is told from others by its script. */
const nameOf = (process: Process): string => programOf(process) || process.argv.slice(0, 2).join(' ');

/** One executable may be the server and its tools, as in `store run` and `store init`. */
export const commandOf = (process: Process): string => `${nameOf(process)} ${process.argv[1] ?? ''}`;

function roleOf(process: Process): ProcessEnd['role'] {
  const { executable, parent } = process;
  if (process.hasListened || process.hasAccepted) return 'server';
  if (programOf(process) === '' && !INTERPRETER.test(posix.basename(executable))) return 'command';
  if (OF_SYSTEM.test(executable) && STANDARD_TOOLS.has(process.startedAs)) return 'command';
  // A worker is a fork of its program, or gets its work from the server that has started it.
  const isFed = parent?.hasListened === true && process.intake.inputUs >= 0 && !process.hasConnected;
  if (isFed || (parent !== null && !process.hasTriedExec)) return 'server';
  return process.hasConnected ? 'client' : 'helper';
}

/** `status` is what `wait` reports. */
export function endOf(process: Process, status: number, nowNs: number): ProcessEnd {
  const { job, intake } = process;
  const signal = status & 0x7f;
  const code = signal === 0 ? status >> 8 : 128 + signal;
  return {
    code,
    signal: signal === 0 ? '' : signalName(signal),
    signalOfChild: job.fatalSignals.has(code - 128) ? signalName(code - 128) : '',
    isFirst: process.pid === job.firstPid,
    program: programOf(process),
    name: nameOf(process),
    command: commandOf(process),
    executable: posix.basename(process.executable),
    role: roleOf(process),
    hasListened: process.hasListened,
    hasAccepted: process.hasAccepted,
    wasAsked: process.wasAskedToEnd,
    livedUs: (nowNs - process.startedNs) / 1_000,
    intake,
    servedUs: intake.inputUs - (process.threads.size > 1 ? OTHER_THREADS_US : 0),
  };
}
