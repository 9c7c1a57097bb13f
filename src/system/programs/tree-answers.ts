/**
 * What Linux programs have asked about real files, and the answers. The kept run without faults and `gate --verify` both
 * ask these questions again. An answer has no real path, so it is the same in another checkout.
 */
import { hash } from 'node:crypto';
import { ANSWER_PARTS, LISTED, LOOKED_FOR, MISSING } from '../../plan/attested-keys.ts';
import { madeUpStatus, type Status } from '../../programs/linux/files/status.ts';
import type { Commands } from '../../programs/linux/surroundings.ts';

type Tree = Commands['tree'];

export const questionsTo = ({ entries, listings }: Tree): string[] => [
  ...[...entries.keys()].map((path) => path + LOOKED_FOR),
  ...[...listings.keys()].map((folder) => folder + LISTED),
];

export const pathIn = (question: string): string =>
  question.slice(0, -(question.endsWith(LISTED) ? LISTED : LOOKED_FOR).length);

export const kindWords = (isFolder: boolean, size: number): string => (isFolder ? 'folder' : `file of ${size} bytes`);

export const listingWords = (names: readonly string[]): string => `sha256:${hash('sha256', JSON.stringify(names))}`;

/** Any field that does not have its made-up value comes from the real file. So a field that programs get to see is covered. */
function detailsOf(path: string, status: Status): string[] {
  const usual = madeUpStatus(status.kind, path, status.mode, status.size);
  const others = Object.entries(status).filter(([name, value]) => value !== usual[name as keyof Status]);
  return [`mode ${status.mode.toString(8)}`, ...others.map(([name, value]) => `${name} ${value}`)];
}

/** `isCounted` chooses among the names in a folder. */
export function answerOf(tree: Tree, question: string, isCounted: (name: string) => boolean = () => true): string {
  const path = pathIn(question);
  const entry = tree.entry(path);
  if (entry === null) return MISSING;
  if (entry.target !== undefined) return `link to ${entry.target}`;
  const { kind, size } = entry.status;
  if (kind === 'folder' && question.endsWith(LISTED)) return listingWords(tree.names(path).filter(isCounted));
  return [kindWords(kind === 'folder', size), ...detailsOf(path, entry.status)].join(ANSWER_PARTS);
}
