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

const PRINTING = 'printing ';

/** The circumstance of a stall in which a node has printed this kind of line. */
export const writePrinted = (kindOfLine: string): string => PRINTING + kindOfLine;

export const readPrinted = (stored = ''): string | undefined =>
  stored.startsWith(PRINTING) ? stored.slice(PRINTING.length) : undefined;

/** The circumstance of any other stall. Its nodes may have printed errors long ago, or the same ones as the healthy nodes. */
export const UNIDENTIFIED = 'without an identifying error';

const LOST_CHANGES = {
  write: 'the loss of a write to',
  creation: 'the loss of the creation of',
  removal: 'the loss of the removal of',
  rename: 'the loss of the rename of',
  truncation: 'the loss of the truncation of',
  growth: 'the loss of the new size of',
  reservation: 'the loss of a reservation of',
  hole: 'the loss of a hole of',
} as const;

type LostChange = keyof typeof LOST_CHANGES;

/** Begins one of the `needs` of an entry. The file follows. */
export const writeLostChange = (change: LostChange): string => LOST_CHANGES[change];
