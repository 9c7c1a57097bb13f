/** Where a server stands, for screens and reports. */
export interface Look {
  /** `view-change`: it takes part in an election. */
  readonly phase: 'normal' | 'view-change' | 'recovering';
  readonly leads: boolean;
  /** The system's own words, where they say more than `phase`, and than `primary` or `backup`. */
  readonly status?: string;
  readonly role?: string;
  /** Number of the present leadership: a view, a term; 0 where nobody is elected. */
  readonly term: number;
  /** The last entry of its log, and the last one that it knows to be committed. */
  readonly opNumber: number;
  readonly commitNumber: number;
}

export interface ClientLook {
  /** Number of the operation in flight; 0: none. */
  readonly request: number;
  /** Operations that this life of the client was answered. */
  readonly acknowledged: number;
}

/** A column of the servers' table in the terminal view. */
export interface Column {
  readonly head: string;
  /** Cells, with the gap to its left. */
  readonly width: number;
  /** What the number counts, where it is not shown as it is. */
  readonly unit?: 'per-mille' | 'tenth-ms';
  /** A number of a greater size stands out. */
  readonly warnAbove?: number;
  /** Is read at one of so many events of a host, where reading is dear. */
  readonly everyEvents?: number;
  /** null keeps what was read last. */
  read(server: number): number | null;
}

/** What the terminal view shows of a system's servers. */
export interface Screen {
  /** What the system calls the numbers of a {@link Look}. */
  readonly heads: Readonly<Record<'term' | 'opNumber' | 'commitNumber', string>>;
  readonly columns: readonly Column[];
}

/** An entry of a replicated log that a server has applied: reports lay the servers' logs side by side. */
export interface AppliedEntry {
  readonly op: number;
  readonly term: number;
  readonly client: number;
  readonly request: number;
  /** What it does, where entries name no client. */
  readonly what?: string;
  /** Tell it from any other entry, and the state after it from any other state. */
  readonly sum: string;
  readonly hash: string;
}
