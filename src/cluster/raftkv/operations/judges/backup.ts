import type { Property, Report } from '../../../../engine/property.ts';
import type { Us } from '../../../../sim/time.ts';
import type { Item } from '../../cluster.ts';
import type { FleetEvent } from '../events.ts';
import { isWrite, keyOf, type Logged } from '../request-log.ts';

/** Names a key that holds neither its last write before `pointUs` nor a later one; '' when there is none. */
export function missingWrite(items: ReadonlyMap<string, Item>, requests: readonly Logged[], pointUs: Us): string {
  const allowed = new Map<string, (string | undefined)[]>();
  for (const write of requests.filter(isWrite)) {
    if (write.atUs < pointUs) allowed.set(keyOf(write), []);
    allowed.get(keyOf(write))?.push(write.item?.value);
  }
  if (allowed.size === 0) return 'nothing had been written that it could hold';
  const lost = [...allowed].filter(([key, values]) => !values.includes(items.get(key)?.value));
  return lost.length === 0
    ? ''
    : `${lost.length} of ${allowed.size} keys lack an acknowledged write, such as ${lost[0]?.[0]}`;
}

/** A backup was tested, and each that was holds what it promises. */
export function backupRestores(report: Report): Property<FleetEvent> {
  let isTested = false;
  return {
    id: 'INV-BACKUP',
    onEvent(event) {
      if (event.kind === 'recovery' && !isTested) report(this.id, 'never-tested', {});
      if (event.kind !== 'backup-tested') return;
      isTested = true;
      if (event.problem !== '') report(this.id, 'not-restorable', { problem: event.problem });
    },
  };
}
