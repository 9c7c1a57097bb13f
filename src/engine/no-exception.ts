import { Disk } from '../sim/disk/disk.ts';
import { Machine } from '../sim/host/machine.ts';
import { Network } from '../sim/network/network.ts';
import { isOwnError, markErrorsOf } from '../sim/own-errors.ts';
import type { Property, Report } from './property.ts';

// These are the ways from a handler into the world. `log` is not among them, because it calls a function of the process.
markErrorsOf(Machine, [
  'send',
  'setTimer',
  'cancelTimer',
  'isArmed',
  'monotonicUs',
  'wallUs',
  'logLine',
  'reached',
  'may',
  'read',
  'readDirect',
  'write',
  'fsync',
  'createFile',
  'removeFile',
  'fileExists',
  'fileSizeBytes',
]);
markErrorsOf(Disk, ['renameFile', 'truncateFile', 'files']);
markErrorsOf(Network, ['send']);

/** Where firedrill's folders lie, as stacks spell it: as a URL, or as a path. It only shortens the text of a stack. */
const ROOT_URL = new URL('../', import.meta.url).href;
const ROOT_PATH = decodeURIComponent(ROOT_URL.replace(/^file:\/\//, ''));

/**
 * No process ends by an exception. Handlers call into the world and into properties, and a crash of those is no verdict:
 * it is thrown on. Only the site is a literal (R23); message and stack are for people.
 */
export function noException(report: Report): Property {
  return {
    id: 'INV-NO-EXCEPTION',
    onEvent(event) {
      if (event.kind !== 'exception') return;
      const { host, error } = event;
      if (isOwnError(error)) throw error;
      report(this.id, 'uncaught', { replica: host, error: String(error), stack: framesOfProcess(error).join(' < ') });
    },
  };
}

/** The stack from the throw down to the handler that the host has called. */
function framesOfProcess(error: unknown): string[] {
  const frames: string[] = [];
  for (const line of error instanceof Error ? (error.stack ?? '').split('\n') : []) {
    const frame = /^\s+at (.*:\d+\)?)$/.exec(line)?.[1];
    if (frame?.startsWith(`${Machine.name}.`)) break;
    if (frame !== undefined) frames.push(frame.replace(ROOT_URL, '').replace(ROOT_PATH, ''));
  }
  return frames;
}
