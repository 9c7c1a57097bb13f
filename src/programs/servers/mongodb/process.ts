import { MS } from '../../../sim/time.ts';
import type { Closable } from '../../kernel/calls.ts';
import type { ServerData } from '../data.ts';
import type { ServerHost, ServerProcess, SessionState } from '../server.ts';
import { type Doc, doc, Raw, TYPE } from './bson.ts';
import { Connection, type Front, type Session } from './connection.ts';
import { Engine, type RunState } from './engine.ts';
import { FAULT } from './faults.ts';
import type { Passwords } from './logins.ts';
import { commandsIn, documentsOf, runSetup } from './setup.ts';
import { commandText } from './statement.ts';

/** What is the same in all runs. */
export interface Settings {
  readonly port: number;
  readonly replicaSet: string;
  readonly passwords: Passwords;
}

/** Stands between the simulated network and the real server, from one start of the host to its next crash. */
export class MongoProcess implements ServerProcess, Front {
  readonly host: ServerHost;
  readonly run: RunState;
  readonly engine: Engine;
  readonly passwords: Passwords;
  readonly connections = new Set<Connection>();
  readonly data: ServerData;
  private readonly settings: Settings;
  private readonly logicalSessions = new Map<string, Session>();
  private listener: Closable | undefined;

  constructor(host: ServerHost, run: RunState, settings: Settings) {
    this.host = host;
    this.run = run;
    this.settings = settings;
    this.passwords = settings.passwords;
    this.engine = new Engine(host, run);
    this.data = dataOf(this);
    this.heal();
  }

  get isPrimary(): boolean {
    return this.host.inForce(FAULT.stepDown) === undefined;
  }

  /** Without a `topologyVersion` a driver polls, on its own virtual timers. Without `compression` it sends plain bytes. */
  hello(connection: number, name: string): Doc {
    const { host, isPrimary, run } = this;
    const me = `${host.name}:${this.settings.port}`;
    const now = new Date(host.unixUs() / MS);
    const electionId = new Raw(
      TYPE.objectId,
      Buffer.from(`7fffffff${run.counts.elections.toString(16).padStart(16, '0')}`, 'hex'),
    );
    return doc({
      helloOk: true,
      hosts: [me],
      setName: this.settings.replicaSet,
      setVersion: 1,
      [name === 'hello' ? 'isWritablePrimary' : 'ismaster']: isPrimary,
      secondary: !isPrimary,
      ...(isPrimary && { primary: me, electionId }),
      me,
      lastWrite: { lastWriteDate: now, majorityWriteDate: now },
      ...run.real.limits,
      localTime: now,
      connectionId: connection,
      readOnly: false,
    });
  }

  session(id: string): Session {
    if (!this.logicalSessions.has(id)) this.logicalSessions.set(id, { unended: undefined, lostCommit: undefined });
    return this.logicalSessions.get(id)!;
  }

  inject(kind: string): boolean {
    for (const session of this.logicalSessions.values()) session.unended = undefined;
    if (kind === FAULT.stepDown) {
      this.engine.stepDown();
      return true;
    }
    this.listener?.close();
    this.listener = undefined;
    for (const connection of this.connections) connection.cut();
    this.engine.crash();
    return true;
  }

  heal(): void {
    this.run.counts.elections++;
    if (this.host.inForce(FAULT.down) === undefined)
      this.listener ??= this.host.listen(this.settings.port, (end) => new Connection(this, end).events);
  }

  stop(): void {
    if (this.run.real.isRunning && this.run.isLatest()) this.engine.crash();
  }

  query(...[database, collection, filter]: unknown[]): unknown {
    this.run.real.setTime(this.host.unixUs());
    return documentsOf(this.run, database as string | undefined, collection, filter);
  }

  load({ name, text }: { name: string; text: string }, database?: string): void {
    const { host, run } = this;
    run.real.setTime(host.unixUs());
    const chance = {
      objectId: () => run.aliases.objectId(host.unixUs() / MS, host.random()),
      random: () => host.random(),
    };
    runSetup(run, commandsIn({ name, text }, database), chance);
    this.engine.wroteItself(false);
  }

  /**
   * The server aborts a transaction after a minute. It is listed beyond that for as long as its client has not ended it,
   * because until then it was a leak that blocked other writes.
   */
  sessions(): SessionState[] {
    const unended = [...this.logicalSessions.values()].flatMap((each) => each.unended ?? []);
    return [...this.connections].map((connection) => {
      const own = unended.find((each) => each.connection === connection);
      const command = own?.command ?? connection.last?.command;
      const isActive = connection.requests.length > 0 && own === undefined;
      return {
        session: connection.number,
        client: this.host.peerOf(connection.end).name,
        statement: command === undefined ? '' : commandText(command),
        site: connection.last?.site ?? '',
        state: isActive
          ? connection.isWaiting
            ? 'waiting'
            : 'active'
          : own === undefined
            ? 'idle'
            : 'idle in transaction',
        transaction: own === undefined ? null : { sinceUs: own.transaction.sinceUs, site: own.transaction.site },
        locks: [],
      };
    });
  }
}

/** Drivers generate the keys themselves, so they are fresh after every restore. */
function dataOf({ engine, run: { collections }, connections }: MongoProcess): ServerData {
  return {
    get isAtRest() {
      return (
        engine.isAtRest &&
        [...connections].every(({ requests }) => requests.every(({ command }) => command.has('getMore')))
      );
    },
    read: () => collections.contentsOf(collections.snapshot()),
    addUniqueIndex: (table, fields) => collections.addUniqueIndex(table, fields),
    save() {
      const saved = collections.snapshot();
      const restore = (): void => {
        // A client that has died leaves its transaction open for a minute.
        engine.stepDown();
        collections.restore(saved, true);
        engine.wroteItself(true);
      };
      return { contents: collections.contentsOf(saved), restore };
    },
  };
}
