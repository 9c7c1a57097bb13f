/**
 * The answers to writes can show the canary `old-disks` by themselves, as when an offset is given out again. A read of a
 * value that the canary has taken from all disks shows that the adapter does not get its reads from the nodes.
 */

import type { Engine } from '../../engine/engine.ts';
import { type Attempt, isOk, only, returnOf } from '../../engine/histories/workloads/attempt.ts';
import { factsIn } from '../../plan/facts/fact-log.ts';
import type { Us } from '../../sim/time.ts';
import { valuesOf } from '../copies/written.ts';

/** The disks were saved at `savedUs`, and put back at `lostUs`. */
export function noteRememberedReads({ world }: Engine, history: readonly Attempt[], savedUs: Us, lostUs: Us): void {
  const gone = history.filter((each) => isOk(each) && each.callUs > savedUs && returnOf(each) <= lostUs);
  const lost = new Set(gone.flatMap(valuesOf).map((value) => `v${value}`));
  const reads = only(history, 'get', 'read', 'list', 'transact', 'query', 'receive').filter(
    (each) => isOk(each) && each.callUs > lostUs,
  );
  const values = reads.flatMap(({ output }) => JSON.stringify(output).match(/\bv\d+\b/g) ?? []);
  if (values.some((value) => lost.has(value))) factsIn(world).flags.add('hasReadFromMemory');
}
