import { cell, shortNames } from '../line.ts';
import type { Recording } from '../recording/recording.ts';

/** A pane of this width has room for long names. */
export const ROOMY = 104;
const NAME_MAX = 20;

/** Cells for a host's name: `usual`, or as many as the longest needs where the pane has room. */
export function nameCells({ layout }: Recording, usual: number, width: number): number {
  if (width < ROOMY) return usual;
  return Math.min(NAME_MAX, Math.max(usual, ...layout.parts.hosts.map(({ name }) => name.length)));
}

/** A name that is cut keeps its number. */
export function nameCell(name: string, cells: number): string {
  const number = name.length > cells ? (/\d{1,2}$/.exec(name)?.[0] ?? '') : '';
  return cell(name, cells - number.length) + number;
}

/** A name in few cells. Long ones often begin alike, so they go by their initials: `blockchain-node-3` is `bn3`. */
export function hostLabel(name: string, cells: number): string {
  const short = shortNames(name);
  if (short.length <= cells || !short.includes('-')) return nameCell(short, cells).trimEnd();
  const number = /\d*$/.exec(name)![0];
  const parts = name.slice(0, name.length - number.length).split('-');
  const initials = parts.map((part) => (/^\d+$/.test(part) ? part : part.slice(0, 1)));
  return nameCell(initials.join('') + number, cells).trimEnd();
}
