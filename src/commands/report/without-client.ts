import type { System } from '../../engine/system.ts';
import { listText } from '../../report/explain/words.ts';

/** The end of the first line of a pass. It is '' if all of these systems have clients. */
export function withoutClientText(systems: readonly (System | undefined)[]): string {
  const clauses = systems.flatMap((system) =>
    system?.scope?.hasClient === false
      ? `${system.id} has no client, so only ${listText(system.scope.checks)} were checked`
      : [],
  );
  return clauses.length === 0 ? '' : `, but ${clauses.join('; ')}`;
}
