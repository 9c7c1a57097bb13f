import type { Datasource } from '../../../../plan/prisma-datasource.ts';
import { life } from '../runtime/life.ts';
import { type Call, inBackground } from './calls.ts';
import { Connection } from './connection.ts';
import { noTransaction, poolTimeout } from './errors.ts';

/** The native engine allows twice the number of cores and one more. This is a machine with four. */
const CONNECTIONS = 9;
/** The native engine's defaults for `pool_timeout` and `max_idle_connection_lifetime`, and the interval of its check. */
const POOL_SECONDS = 10;
const IDLE_SECONDS = 300;
const CHECK_SECONDS = 15;

const nowSeconds = (): number => life.host.loopUs() / 1e6;

/** The pool of the native engine: it takes its limits from the URL, and tests a connection only now and then. */
export class Pool {
  private readonly source: Datasource;
  private readonly limit: number;
  private readonly idle: { readonly connection: Connection; readonly since: number }[] = [];
  private readonly checked = new WeakMap<Connection, number>();
  private readonly opened = new WeakMap<Connection, number>();
  private readonly waiting = new Set<() => void>();
  private taken = 0;
  private isClosed = false;

  constructor(source: Datasource) {
    this.source = source;
    this.limit = this.option('connection_limit', CONNECTIONS);
    if (this.option('socket_timeout', 1) === 0)
      life.host.caveat("Prisma's socket_timeout=0 ran as no timeout. The native engine may time out at once.");
  }

  take(call: Call): Promise<Connection> {
    return new Promise((resolve, reject) => {
      const seconds = this.option('pool_timeout', POOL_SECONDS);
      const { waitSeconds = 0 } = call;
      const isImpatient = waitSeconds > 0 && (seconds === 0 || waitSeconds < seconds);
      let isLate = false;
      const cancel = inBackground(isImpatient ? waitSeconds : seconds, () => {
        isLate = true;
        this.waiting.delete(begin);
        reject(isImpatient ? noTransaction() : poolTimeout(seconds, this.limit));
      });
      const begin = (): void => {
        this.taken++;
        this.find(call)
          .then(
            (connection) => (isLate ? this.give(connection) : resolve(connection)),
            (error) => {
              this.free();
              reject(error);
            },
          )
          .then(cancel);
      };
      if (this.limit === 0 || this.taken < this.limit) begin();
      else this.waiting.add(begin);
    });
  }

  give(connection: Connection): void {
    if (connection.isHealthy && !this.isClosed) this.idle.push({ connection, since: nowSeconds() });
    else connection.close();
    this.free();
  }

  /** Connections that are in use are closed when they come back. */
  close(): void {
    this.isClosed = true;
    for (const { connection } of this.idle.splice(0)) connection.close();
  }

  private option(name: string, usual: number): number {
    return Number(this.source.parameters.get(name) ?? usual);
  }

  private free(): void {
    this.taken--;
    const [next] = this.waiting;
    if (next !== undefined && this.waiting.delete(next)) next();
  }

  /** It looks at one idle connection only. If that is of no use, it opens a new one. */
  private async find(call: Call): Promise<Connection> {
    const idleSeconds = this.option('max_idle_connection_lifetime', IDLE_SECONDS) || Infinity;
    const lifeSeconds = this.option('max_connection_lifetime', 0) || Infinity;
    const each = this.idle.pop();
    if (each !== undefined) {
      const isFresh =
        nowSeconds() - each.since < idleSeconds && nowSeconds() - this.opened.get(each.connection)! < lifeSeconds;
      if (isFresh && (await this.works(each.connection, call))) return each.connection;
      each.connection.close();
    }
    const connection = new Connection(this.source);
    await connection.logIn(call);
    this.opened.set(connection, nowSeconds());
    this.checked.set(connection, nowSeconds());
    return connection;
  }

  private async works(connection: Connection, call: Call): Promise<boolean> {
    if (nowSeconds() - this.checked.get(connection)! < CHECK_SECONDS) return true;
    this.checked.set(connection, nowSeconds());
    return connection.query({ sql: 'SELECT 1' }, call).then(
      () => true,
      () => false,
    );
  }
}
