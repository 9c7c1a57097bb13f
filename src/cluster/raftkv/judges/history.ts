import { NEVER_RETURNED } from '../../../engine/histories/sequential-model.ts';
import type { Property } from '../../../engine/property.ts';
import type { History } from '../../../engine/system.ts';
import type { Linearizable, Recorded } from './linearizable.ts';

/** Tells an observer, before anything runs, where the calls are taken down. */
export interface CallsKept {
  readonly kind: 'calls-kept';
  readonly by: Linearizable;
}

/**
 * The calls since the last restore, for `check-history`. Its model `kv` has no versions and no time: a swap that may have
 * happened is a put there, and an expiry a delete of unknown outcome. So it may accept what INV-LIN refuses.
 */
export function history(): History {
  let calls: Linearizable | undefined;
  const observer: Property<CallsKept> = {
    id: 'history',
    onEvent(event) {
      if (event.kind === 'calls-kept') calls = event.by;
    },
  };
  return { model: 'kv', observer, operations: () => calls?.history().flatMap(operationOf) ?? [] };
}

function operationOf({ client, input: { op, key, value }, output, callSeq, returnSeq }: Recorded): object[] {
  const call = { client, call: callSeq, return: returnSeq === NEVER_RETURNED ? null : returnSeq, key };
  if (op === 'get') return [{ ...call, op, result: output?.item?.value ?? null }];
  if (op === 'set-ttl' || output?.code === 409) return [];
  return [op === 'delete' || op === 'expire' ? { ...call, op: 'delete' } : { ...call, op: 'put', value }];
}
