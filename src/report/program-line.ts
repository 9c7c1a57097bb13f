/** Reads the log records of users' programs. Each has the form `SITE: WHAT`, with a pid in brackets for a child of Node. */
import type { System } from '../engine/system.ts';

/** The packets of a cluster or of a binary mean little to a reader, so the views begin with what its nodes printed. */
export function showsOutputFirst({ launches, hasWorkload, environment }: System): boolean {
  return launches !== undefined && (hasWorkload === true || environment !== undefined);
}

const whatIn = (text: string): string => text.slice(text.indexOf(': ') + 2).replace(/^\[\d+\] /, '');

/** The line that the program has printed, if the record is about one. */
export function printedIn(text: string): string | undefined {
  return /^prints (.*)/s.exec(whatIn(text))?.[1];
}

export function isLifeLine(text: string): boolean {
  // Only the kubelet's lines say which probe or hook has stopped a container.
  if (text.startsWith('kubelet: ')) return true;
  return /^(starts again$|exits with |gets SIG|crashes: |is denied |is lost )/.test(whatIn(text));
}
