/** What a signal does to the thread that takes it. */
import { SIGNAL } from '../abi.ts';
import { sceneOf } from '../debugging/crash-scene.ts';
import type { LinuxHost } from '../host.ts';
import { CRASH_SIGNALS } from '../last-words.ts';
import { endProcess } from './lifetime.ts';
import { enterHandler } from './signal-frame.ts';
import {
  ACTION,
  bitOf,
  IGNORE_HANDLER,
  isIgnored,
  STOPPED,
  STOPPING,
  signalName,
  takeSignal,
  tellParent,
} from './signals.ts';
import type { PendingSignal, SignalAction, Thread } from './tasks.ts';

function handlerOf({ process }: Thread, number: number): SignalAction | undefined {
  const action = process.actions.get(number);
  return action !== undefined && action.handler > IGNORE_HANDLER ? action : undefined;
}

/** Whether the call that a signal interrupts is made again afterwards. */
export function restartsCall(thread: Thread, { number }: PendingSignal, isRestartable: boolean): boolean {
  const action = handlerOf(thread, number);
  return action === undefined || (isRestartable && (action.flags & ACTION.restarts) !== 0);
}

/** To be called before a thread goes back to its own code. Its process may have stopped or ended afterwards. */
export function deliverSignals(host: LinuxHost, thread: Thread): void {
  const { process } = thread;
  while (!thread.hasEnded && !process.isStopped) {
    const signal = takeSignal(thread);
    if (signal !== undefined) deliver(host, thread, signal);
    else if (thread.blockedBefore === null) return;
    else {
      thread.blocked = thread.blockedBefore;
      thread.blockedBefore = null;
    }
  }
}

function announceCrash(host: LinuxHost, thread: Thread, signal: number): void {
  thread.process.job.launch.onCrashSignal?.(thread.process.pid);
  host.onTrouble?.(thread, signal);
}

function showScene(thread: Thread, signal: number): void {
  const name = signalName(signal);
  if (CRASH_SIGNALS.test(name)) thread.process.job.launch.onCrashScene?.(() => sceneOf(thread, name));
}

function deliver(host: LinuxHost, thread: Thread, signal: PendingSignal): void {
  const { process } = thread;
  const action = handlerOf(thread, signal.number);
  if (isIgnored(process, signal.number)) return;
  showScene(thread, signal.number);
  if (signal.number === SIGNAL.SIGABRT) announceCrash(host, thread, signal.number);
  if (action !== undefined) {
    if (!enterHandler(thread, signal, action)) endProcess(host, process, SIGNAL.SIGSEGV);
  } else if (STOPPING.includes(signal.number)) {
    process.isStopped = true;
    tellParent(process, (signal.number << 8) | STOPPED);
  } else endProcess(host, process, signal.number);
}

/** A signal that the thread's own instruction has caused can be neither blocked nor ignored. */
export function deliverFault(host: LinuxHost, thread: Thread, number: number): void {
  announceCrash(host, thread, number);
  if (number === SIGNAL.SIGSEGV) thread.isHandlingFault = true;
  if (handlerOf(thread, number) === undefined || thread.blocked & bitOf(number)) {
    showScene(thread, number);
    endProcess(host, thread.process, number);
  } else deliver(host, thread, { number, info: thread.tracee.signalInfo });
}

/** A long jump out of the handler of a segmentation fault unblocks the signal. */
export function isInFaultHandler({ isHandlingFault, blocked }: Thread): boolean {
  return isHandlingFault && Boolean(blocked & bitOf(SIGNAL.SIGSEGV));
}

/** A process that exits from that handler has crashed. */
export function reportExitInHandler(thread: Thread): void {
  if (isInFaultHandler(thread)) thread.process.job.launch.onExitInHandler?.();
}
