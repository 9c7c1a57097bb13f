/** What the points that servers pass mean as work. */
import { AFTER as AFTER_CALL, BEFORE as CALL } from '../../programs/servers/outside/faults.ts';
import type { ServerWork } from '../../programs/servers/store.ts';
import { storeNamed } from '../../programs/servers/stores.ts';

/** `definedBy` is the function that made the server, if it is one. Undefined for a point that is no further work. */
export function workAt(definedBy: string | undefined, point: string, what: string): ServerWork | undefined {
  const store = storeNamed(definedBy);
  if (store !== undefined) return store.workAt(point, what);
  if (point === AFTER_CALL) return undefined;
  // Any other point shows at least that the server was reached.
  return { counted: point === CALL ? ['calls'] : [], changesData: false, isChatter: false };
}
