/** What observer.ts prints from inside the simulated service, one JSON document a line. */
import { stripVTControlCharacters } from 'node:util';

export interface Route {
  /** `USE` stands for a path at which Express has mounted something. */
  readonly method: string;
  /** In the framework's own syntax. */
  readonly path: string;
  /** The JSON Schema of its body, if the framework has one. */
  readonly body?: object | undefined;
}

export interface Connection {
  readonly host: string;
  /** 0 for a lookup of the name alone. */
  readonly port: number;
  /** Whether the system has no such host. */
  readonly isUnknown?: boolean;
  /** The packages on the stack. */
  readonly callers: readonly string[];
}

export interface Observed {
  readonly listens?: { readonly port: number; readonly address: string; readonly isHttp: boolean };
  readonly routes?: readonly Route[];
  readonly fails?: Connection;
  /** A variable that was read and has no value. `isOwn` says that the project's code read it, and not a package. */
  readonly variable?: string;
  readonly isOwn?: boolean;
  /** The file of a Docker secret that was looked for. */
  readonly secret?: string;
  /** An uncaught error, with its stack. */
  readonly crash?: string;
  readonly exits?: number;
  readonly sqlError?: string;
  /** What a validator has found wrong. */
  readonly invalid?: { readonly path: readonly string[]; readonly message: string };
  /** The body of the request was parsed as JSON. */
  readonly parsed?: true;
  /** The fields of the body were listed, as they are for a copy. */
  readonly copied?: true;
  /** A header that was read from the request and is not there. */
  readonly header?: string;
  /** The path of a field that was read from the body and is not there. */
  readonly field?: readonly string[];
}

const PREFIX = 'firedrill-observer ';

/** Separates the observer's lines from the service's own, which lose their colours. */
export function readLog(lines: readonly string[]): { observed: Observed[]; printed: string[] } {
  const observed: Observed[] = [];
  const printed: string[] = [];
  for (const line of lines) {
    // The service may have left a line unfinished.
    const at = line.indexOf(`${PREFIX}{`);
    const own = at < 0 ? line : line.slice(0, at);
    if (own.trim() !== '') printed.push(stripVTControlCharacters(own));
    if (at >= 0) observed.push(JSON.parse(line.slice(at + PREFIX.length)));
  }
  return { observed, printed };
}
