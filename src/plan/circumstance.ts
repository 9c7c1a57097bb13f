/**
 * What lies between two operations that contradict each other. Accepted failures, corpus entries, bundles and databases
 * store it as one string, whose words must therefore not change. Only this file knows them.
 */

export interface Circumstance {
  readonly restart: 'none' | 'restart' | 'power-loss';
  /** The action of an adapter that a restart has met. */
  readonly action?: { readonly name: string; readonly when: 'during' | 'just after' };
}

const STORED = { none: 'without a restart', restart: 'across a restart', 'power-loss': 'across a power loss' } as const;
const RESTARTS = ['none', 'restart', 'power-loss'] as const;
const MOMENTS = ['during', 'just after'] as const;

export function writeCircumstance({ restart, action }: Circumstance): string {
  return action === undefined ? STORED[restart] : `${STORED.restart} ${action.when} ${action.name}`;
}

/** Returns undefined for the circumstance of a stall, which is a printed line, and if none was stored. */
export function readCircumstance(stored = ''): Circumstance | undefined {
  for (const when of MOMENTS) {
    const head = `${STORED.restart} ${when} `;
    if (stored.startsWith(head)) return { restart: 'restart', action: { name: stored.slice(head.length), when } };
  }
  const restart = RESTARTS.find((each) => STORED[each] === stored);
  return restart && { restart };
}
