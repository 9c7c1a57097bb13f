import type { IoEvent } from '../../sim/events.ts';

const OF_FILES = { write: 'writes a file', fsync: 'syncs a file', rename: 'renames a file' } as const;

/** The name of an event's coverage point, without its host. Stored plans have these names, so they must never change. */
export function markOf(event: IoEvent): string {
  switch (event.type) {
    case 'connect':
      return `connects to host ${event.peer}`;
    case 'accept':
      return `accepts host ${event.peer}`;
    case 'send':
      return `writes ${event.isFirst ? 'first' : 'more'} to host ${event.peer}`;
    case 'connected':
      return 'is connected';
    case 'shutdown':
      return 'ends a connection';
    case 'socket-error':
      return `gets ${event.code}`;
    case 'file':
      return OF_FILES[event.call];
  }
}
