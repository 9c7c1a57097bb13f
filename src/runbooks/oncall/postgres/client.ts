/** A session with a real PostgreSQL, in the simple query protocol that psql speaks. */
import type { Steps } from '../../../platform/host/tool.ts';
import {
  type Column,
  errorFields,
  Fields,
  Framer,
  int32,
  message,
  typeOf,
} from '../../../programs/servers/postgres/wire.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import type { Us } from '../../../sim/time.ts';
import { Link, TIMED_OUT } from '../link.ts';
import type { Site } from '../site.ts';

const PROTOCOL_3 = 196_608;

export interface Login {
  readonly user: string;
  readonly database: string;
  readonly application: string;
  /** As in `PGOPTIONS`. */
  readonly options?: string;
}

export interface Result {
  readonly kind: 'result';
  /** Null for a statement that returns no rows. */
  readonly columns: readonly Column[] | null;
  readonly rows: readonly (readonly (string | null)[])[];
  readonly tag: string;
}

/** What a query gives, in order. The fields of an error or a notice go by their letters. */
export type Output =
  | Result
  | { readonly kind: 'error' | 'notice'; readonly fields: ReadonlyMap<string, string> }
  | { readonly kind: 'copy'; readonly text: string };

/** Why there is no session. `sqlState` is '' where the server has not answered. */
export interface Refusal {
  readonly reason: string;
  readonly sqlState: string;
}

export const CLOSED = `server closed the connection unexpectedly
\tThis probably means the server terminated abnormally
\tbefore or while processing the request.`;

export class PostgresClient {
  /** The connection has ended, or an answer did not come in time. */
  isLost = false;
  private readonly link: Link;
  private readonly framer = new Framer();
  private readonly messages: Buffer[] = [];

  static *open(
    site: Site,
    from: Machine,
    to: Machine,
    port: number,
    { user, database, application, options = '' }: Login,
    endUs: Us,
  ): Steps<PostgresClient | Refusal> {
    const link = yield* Link.open(site, from, to, port, endUs);
    if (typeof link === 'string') return { reason: link, sqlState: '' };
    const client = new PostgresClient(link);
    const settings = ['user', user, 'database', database, 'application_name', application, 'options', options];
    link.write(message('', int32(PROTOCOL_3), ...settings, ''));
    let isReady = false;
    try {
      const error = (yield* client.outputs(endUs, '')).find((each) => each.kind === 'error');
      isReady = !client.isLost;
      if (isReady) return client;
      if (error?.kind !== 'error') return { reason: link.isOver ? CLOSED : TIMED_OUT, sqlState: '' };
      return { reason: `${error.fields.get('S')}:  ${error.fields.get('M')}`, sqlState: error.fields.get('C') ?? '' };
    } finally {
      if (!isReady) link.close();
    }
  }

  private constructor(link: Link) {
    this.link = link;
  }

  /** Whether the server has closed the connection. */
  get isOver(): boolean {
    return this.link.isOver;
  }

  /** `input` is the data of a `COPY ... FROM STDIN`. */
  query(sql: string, endUs: Us, input = ''): Steps<Output[]> {
    this.link.write(message('Q', sql));
    return this.outputs(endUs, input);
  }

  close(): void {
    if (!this.isLost) this.link.write(message('X'));
    this.link.close();
  }

  private *outputs(endUs: Us, input: string): Steps<Output[]> {
    const outputs: Output[] = [];
    let columns: Column[] | null = null;
    let rows: (string | null)[][] = [];
    let isCopyingOut = false;
    for (let next = yield* this.next(endUs); next !== undefined; next = yield* this.next(endUs)) {
      const [type, fields] = [typeOf(next), new Fields(next)];
      if (type === 'Z') return outputs;
      if (type === 'T') columns = fields.columns();
      if (type === 'D') rows.push(fields.values().map((value) => value?.toString() ?? null));
      if (type === 'E' || type === 'N')
        outputs.push({ kind: type === 'E' ? 'error' : 'notice', fields: errorFields(next) });
      if (type === 'G') this.link.write(Buffer.concat([message('d', Buffer.from(input)), message('c')]));
      if (type === 'd') outputs.push({ kind: 'copy', text: next.toString('utf8', 5) });
      isCopyingOut ||= type === 'H';
      if (type !== 'C') continue;
      // psql keeps the tag out of the data that it has copied to its output.
      outputs.push({ kind: 'result', columns, rows, tag: isCopyingOut ? '' : fields.text() });
      [columns, rows, isCopyingOut] = [null, [], false];
    }
    this.isLost = true;
    return outputs;
  }

  private *next(endUs: Us): Steps<Buffer | undefined> {
    while (this.messages.length === 0) {
      const bytes = yield* this.link.read(endUs);
      if (bytes === null) return undefined;
      for (const each of this.framer.add(bytes)) this.messages.push(each);
    }
    return this.messages.shift();
  }
}
