/**
 * The part of the contract (server.ts) that the search for races needs: a server's data can be saved, restored and
 * compared, and its sessions can be held. A store that implements both gets the whole search.
 */

export interface Row {
  /** Tells it from the other rows of its table, as in `id=7`. A row without a key has its `text` here. */
  readonly id: string;
  /** Equal rows have equal texts. */
  readonly text: string;
  cells(): Readonly<Record<string, unknown>>;
  /** When the server will remove it, if no cell says so. */
  readonly expiresMs?: number;
}

/** A table, a collection, or the keys of one pattern. */
export interface Table {
  readonly name: string;
  readonly rows: readonly Row[];
  /** The columns of each unique key. */
  readonly unique: readonly (readonly string[])[];
  /** Declared references: the table that each column points to. */
  readonly references: Readonly<Record<string, string>>;
  /** A statement has to create it before it can be used, so a program may remember that it has done so. */
  readonly isDeclared?: boolean;
}

/** By name. A table that has not changed between two readings is the same object in both. */
export type Contents = ReadonlyMap<string, Table>;

/** The cell of a row that the server will remove by itself after some time. */
export const EXPIRES = 'expires';

export interface SavedData {
  readonly contents: Contents;
  /**
   * Puts the data back. With `fresh`, generated keys go on from numbers that are large and have not been used, so that
   * they can be told from all other values. With `same` they go on as they would have.
   */
  restore(keys: 'same' | 'fresh'): void;
}

/** The data of a running server. No time passes in these calls, and no client notices them. */
export interface ServerData {
  /** No statement runs and no transaction is open, so the data can be restored. */
  readonly isAtRest: boolean;
  /** What is committed. */
  read(): Contents;
  save(): SavedData;
  /** Lasts until the run ends. False if the server rejects the index. It is used to test a cure. */
  addUniqueIndex?(table: string, columns: readonly string[]): boolean;
}

/** What a statement touches, as far as its text shows. Columns are written `table.column`. */
export interface Access {
  readonly reads: readonly string[];
  readonly writes: readonly string[];
  /** The tables of `writes` from which it may remove rows, and the tables whose rows it refers to. */
  readonly removes: readonly string[];
  readonly refersTo: readonly string[];
  /** The columns whose values it reads, and those by which it chooses rows. `table.*` stands for all. */
  readonly columns: readonly string[];
  readonly filters: readonly string[];
  /** It is a program that works on a group of tables whose names begin with this text; '' for other statements. */
  readonly namespace: string;
}

/** A statement of a client. The server fills in the last three fields while it runs. */
export interface SteeredStatement {
  /** The same object for all statements of a connection. */
  readonly session: object;
  /** The name of the host that sent it. */
  readonly client: string;
  /** The statement without its values. It is the same in every run. */
  readonly shape: string;
  /** `setup` opens a connection or a transaction, and `end` ends a transaction. */
  readonly kind: 'setup' | 'work' | 'end';
  readonly isInTransaction: boolean;
  /** The user's file and line, while a run is recorded. */
  readonly site: string;
  /** With its values. Very long SQL is cut, unless `lengthMax` allows it. */
  text(lengthMax?: number): string;
  /** It may ask the real server, so it must not be called during an event. */
  access(): Access;
  /** Where the server can stop inside statements: how many such points it has passed, and before how many it wrote a row. */
  readonly inside?: {
    points: number;
    writes: number /** The search sets this before it runs, to get a stop at that point. */;
    stopAt: number;
  };
  /**
   * Set for a database inside the program, which has no connection to lose. A `sync` statement cannot be held. So the
   * `await` after it is reported as a statement too, a `pause`, and that can be held.
   */
  readonly embedded?: 'sync' | 'async' | 'pause';

  /** It has had to wait, as for a lock. */
  hasWaited: boolean;
  /** Its session has no open transaction afterwards. */
  leavesIdle: boolean;
  /** The server has answered it with an error. Only servers whose COMMIT can fail need to say so. */
  hasFailed?: boolean;
  /** The server has ended it to break a deadlock. */
  isDeadlocked?: boolean;
  /** Its answer in words, while a run is recorded. */
  outcome: string;
}

/**
 * A session that stands still: before a statement runs, inside it, before a statement outside a transaction commits, or before its
 * answer leaves. Call one of the two functions once.
 */
export interface Stop {
  readonly when: 'before' | 'inside' | 'committing' | 'after';
  readonly statement: SteeredStatement;
  go(): void;
  /** Resets the connection instead. An embedded statement fails with an I/O error. */
  cut(): void;
  /** A `sync` statement does not wait for those two. Called at once, this fails it before it runs, or kills its program after it. */
  interrupt?(): void;
}
