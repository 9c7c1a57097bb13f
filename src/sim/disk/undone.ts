/** A change of a file that a power loss takes. */
export interface Undone {
  readonly change: 'write' | 'creation' | 'removal' | 'rename' | 'truncation' | 'growth' | 'reservation' | 'hole';
  readonly path: string;
  /** The new name of a rename. */
  readonly to?: string;
  /** Of a write that has arrived in part: what it lacks. */
  readonly lacks?: 'end' | 'part';
}

const WORDS: Readonly<Record<Undone['change'], string>> = {
  write: 'a write to',
  creation: 'the creation of',
  removal: 'the removal of',
  rename: 'the rename of',
  truncation: 'the truncation of',
  growth: 'the new size of',
  reservation: 'a reservation of',
  hole: 'a hole of',
};

/** For explanations, as in `the end of a write to /app/log`. */
export function undoneText({ change, path, to, lacks }: Undone): string {
  const part = lacks === undefined ? '' : `${lacks === 'end' ? 'the end' : 'a part'} of `;
  return `${part}${WORDS[change]} ${path}${to === undefined ? '' : ` to ${to}`}`;
}
