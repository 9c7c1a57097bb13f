import type { Internal } from '../../outside.ts';
import { type Birth, CLUSTER_ID } from '../../processes.ts';
import { binding, process, required } from '../library/library.ts';
import { ending } from '../runtime/ending.ts';
import { life, perLife } from '../runtime/life.ts';
import { cluster, isClusterWorker } from './cluster.ts';
import { attach } from './pipes.ts';
import { ownThread, packError } from './threads.ts';

/** What Node does in a child process or a worker thread before its program runs. */

function connect({ channel, serialization }: NonNullable<Birth['ipc']>): void {
  const { Pipe, constants } = binding('pipe_wrap');
  const pipe = attach(new Pipe(constants.IPC), channel, 'its parent');
  pipe.unref();
  const control = required('internal/child_process').setupChannel(process, pipe, serialization);
  // The channel keeps the child running only while it listens.
  const isAwaited = (name: unknown): boolean => name === 'message' || name === 'disconnect';
  process.on('newListener', (name: unknown) => isAwaited(name) && control.refCounted());
  process.on('removeListener', (name: unknown) => isAwaited(name) && control.unrefCounted());
}

const pipedInput = perLife((): Internal => {
  const [input] = life.host.processes.birth!.stdio;
  const handle = attach(new (binding('pipe_wrap').Pipe)(0), input as Internal, 'its parent');
  const stream = new (required('net').Socket)({ handle, readable: true, writable: false, manualStart: true });
  const stop = (): void => {
    if (stream.readableFlowing) return;
    handle.reading = stream._readableState.reading = false;
    handle.readStop();
  };
  // An input that is paused keeps no program running.
  return Object.assign(stream, { fd: 0 }).on('pause', () => process.nextTick(stop));
});

export function beginChild({ parentPid, execArgv, code, stdio, ipc, reports, thread }: Birth): void {
  Object.assign(process, { ppid: parentPid, execArgv: [...execArgv] });
  if (code !== undefined && thread === undefined) process._eval = code;
  if (stdio[0]) Object.defineProperty(process, 'stdin', { get: pipedInput, enumerable: true, configurable: true });
  ending().onCrash = (error, site) => {
    const [, , errors] = stdio;
    if (thread !== undefined) reports.send({ error: packError(error), site });
    else if (errors !== 'log') errors?.send({ bytes: Buffer.from(`${required('util').inspect(error)}\n`) });
  };
  if (ipc !== undefined) connect(ipc);
  if (isClusterWorker()) {
    cluster()._setupWorker();
    delete process.env[CLUSTER_ID];
  }
  if (thread === undefined) return;
  process.pid = thread.process.pid;
  ownThread();
  reports.send({ isOnline: true });
}
