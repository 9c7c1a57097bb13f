/** A run counts the errors that its services log in marks of its work, so that they reach every worker and database. */
const LOGGED = /^work:logged (programming error|exception|error line|observation): (.*)/s;

/** An observation is no line of a service, but something that firedrill has noticed about a cluster. */
export type LoggedKind = 'programming error' | 'exception' | 'error line' | 'observation';

export const loggedMark = (kind: LoggedKind, line: string): string => `work:logged ${kind}: ${line}`;

export function loggedIn(mark: string): { readonly kind: LoggedKind; readonly line: string } | undefined {
  const [, kind, line] = LOGGED.exec(mark) ?? [];
  return line === undefined ? undefined : { kind: kind as LoggedKind, line };
}
