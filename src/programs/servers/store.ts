/** What firedrill knows about a kind of database without loading or starting it. `stores.ts` lists them all. */

/** The facts of a run that count the work of a server. */
type ServerCount = 'statements' | 'commits' | 'commands' | 'writes' | 'calls';

export interface ServerWork {
  readonly counted: readonly ServerCount[];
  readonly changesData: boolean;
  /** Drivers send it by themselves, to set up a connection or to see whether it lives. */
  readonly isChatter: boolean;
}

export interface Store {
  /**
   * What it means as work when the server passes a point (`ServerHost.pass`). `what` is the class of a statement, as in
   * `UPDATE orders`. Undefined for a point that is no further work.
   */
  workAt(point: string, what: string): ServerWork | undefined;
  /** The table that a statement in a trace has read or written. Undefined if it has touched none, or is another store's. */
  touched(text: string, outcome: string): { readonly table: string; readonly writes: boolean } | undefined;
  /** A session of this store carries the statements of many requests at once. */
  readonly mixesSessions: boolean;
}

/** `Store.workAt` for a server that passes one point before each statement, and one after each commit. */
export function statementsAndCommits(points: { before: string; committed: string }, chatter: RegExp): Store['workAt'] {
  return (point, what) => {
    if (point === points.before) return { counted: ['statements'], changesData: false, isChatter: chatter.test(what) };
    return point === points.committed ? { counted: ['commits'], changesData: true, isChatter: false } : undefined;
  };
}
