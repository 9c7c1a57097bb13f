import { stackFacts } from '../../../../plan/thrown-stack.ts';
import type { Internal } from '../../outside.ts';
import { process, required } from '../library/library.ts';
import { life, perLife } from './life.ts';
import { framesIn, recordedSite, siteIn } from './sites.ts';

/** A program's output, and the ways in which it ends. */

/** What `process.exit` throws, so that no more of the program runs. */
const ENDED = Object.freeze({ name: 'Error', message: 'the process has ended' });
/** Node's exit code when a listener of `uncaughtException` itself throws. */
const HANDLER_FAILED = 7;
/** As a shell reports SIGKILL. */
const KILLED_CODE = 137;

export const ending = perLife(() => ({
  unfinishedLine: '',
  exitCode: undefined as number | undefined,
  /** How a child tells its parent what it dies of. */
  onCrash: (_error: unknown, _site: string): void => {},
  capture: null as ((error: unknown) => void) | null,
}));

/** Where errors of worker threads were thrown. The parent's realm may not know the files in their stacks. */
export const thrownAt = new WeakMap<object, string>();

/** Standard output and standard error are one. */
export function print(text: string): void {
  const state = ending();
  if (!life.host.mayPrint(text)) {
    state.unfinishedLine = '';
    exitAtOnce(KILLED_CODE);
  }
  const lines = text.split('\n');
  lines[0] = state.unfinishedLine + lines[0];
  state.unfinishedLine = lines.pop() as string;
  for (const line of lines) life.host.print(line, recordedSite());
}

export function endWith(code: number): void {
  if (ending().unfinishedLine !== '') print('\n');
  life.host.exit(code);
  life.isOver = true;
}

/** A `catch` or `finally` of the program may still run, but nothing that it does has an effect. */
export function exitAtOnce(code: number): never {
  endWith(code);
  throw ENDED;
}

/** After a synchronous call in which a fault may have killed the process. */
export function endIfKilled(isKilled: boolean): void {
  if (isKilled) exitAtOnce(KILLED_CODE);
}

function isHandled(error: unknown, origin: string): boolean {
  process.emit('uncaughtExceptionMonitor', error, origin);
  const { capture } = ending();
  if (capture === null) return process.emit('uncaughtException', error, origin);
  capture(error);
  return true;
}

function crash(error: Internal, exitCode: number): void {
  if (life.isOver) return;
  const { stack, code, cause } = Object(error);
  const text =
    error instanceof Error
      ? `${error}${cause instanceof Error ? ` (${cause.message})` : ''}`
      : required('util').inspect(error);
  const frames = framesIn(stack);
  const site = thrownAt.get(error) ?? siteIn(frames);
  ending().onCrash(error, site);
  // Node reports the failure of a connection to several addresses as one error with a list.
  life.host.crash(text, String(cause?.code ?? code ?? error?.errors?.[0]?.code ?? ''), site, stackFacts(frames));
  endWith(exitCode);
}

export function onUncaught(error: unknown, isFromPromise = false): void {
  if (life.isOver) return;
  try {
    if (isHandled(error, isFromPromise ? 'unhandledRejection' : 'uncaughtException')) return;
  } catch (second) {
    crash(second, HANDLER_FAILED);
    return;
  }
  try {
    if (!process._exiting) {
      process._exiting = true;
      process.emit('exit', (process.exitCode = 1));
    }
  } catch {
    // Node ignores what a listener of `exit` throws while it dies of another error.
  }
  crash(error, 1);
}

/** The default action of a signal is to end the program, but for a few that Linux or Node ignores. */
export function onSignal(name: string): void {
  const number: number = required('os').constants.signals[name] ?? 0;
  if (name !== 'SIGKILL' && process.listenerCount(name) > 0) process.emit(name, name, number);
  else if (!/^SIG(CHLD|CONT|PIPE|URG|USR1|WINCH)$/.test(name)) {
    life.host.processes.birth?.reports.send({ signal: name });
    endWith(128 + number);
  }
}
