import type { Us } from '../../../sim/time.ts';
import { method } from '../runtime/packet.ts';

export interface StoredObject {
  readonly key: string;
  /** Plain JSON. */
  readonly body: unknown;
  /** By the store's wall clock. */
  readonly modifiedUs: Us;
}

/** The code of the failure when the key is taken. */
export const EXISTS = 'PreconditionFailed';

/** Stores a whole object unless its key is taken, and answers when it is durable. */
export const CREATE = method<Omit<StoredObject, 'modifiedUs'>, void>('objects.create');
/** The objects whose keys begin so, by key. A listing brings the bodies, which saves a call for each. */
export const LIST = method<string, readonly StoredObject[]>('objects.list');
/** The last of that listing, without the bodies of the others. */
export const LAST = method<string, StoredObject | undefined>('objects.last');
export const REMOVE = method<readonly string[], void>('objects.remove');
