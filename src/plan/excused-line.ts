/** The last line of a program whose exit was excused, as a result keeps it. */
import { withoutTime } from './line-kinds.ts';

/** The folders in which Cargo and Go keep libraries. They would take up the room of the message. */
const PACKAGE_CACHE = /(?<![\w./-])[\w./-]*\/(?:registry\/src\/[\w.-]+-[\da-f]{16}|pkg\/mod)\//g;
/** A number counts as one character, so that a longer pid does not move the cut and make another line. */
const KEPT = /^(?:\d{1,20}|\D){0,200}\w{0,20}/;

export function excusedLineOf(printed: string): string {
  const [first = ''] = printed.split('\n', 1);
  const line = withoutTime(first)
    .replace(/\p{Cc}/gu, ' ')
    .replace(PACKAGE_CACHE, '');
  const [kept] = KEPT.exec(line)!;
  return kept === line ? line : `${kept.trimEnd()} ...`;
}

/** Lines that differ only in their numbers count as one. */
export const excusedKeyOf = (line: string): string => line.replace(/\w*\d\w*/g, '0');
