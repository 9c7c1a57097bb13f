import { MS, type Us } from '../../../sim/time.ts';
import type { Site, StreamEnd, StreamEvents } from '../../kernel/calls.ts';
import type { SteeredStatement } from '../data.ts';
import type { ServerHost } from '../server.ts';
import { BsonError, type Doc, docOf, isTrue } from './bson.ts';
import { delayOf } from './conflicts.ts';
import { type Engine, type RunState, sessionOf, type Transaction } from './engine.ts';
import { failure, notPrimary, success } from './errors.ts';
import { FAULT, POINT } from './faults.ts';
import { Login, MECHANISMS, type Passwords } from './logins.ts';
import { errorIn } from './real.ts';
import { unsupportedIn } from './rewrite.ts';
import { accessOf, classOf, commandName, commandText, isEnding, outcomeOf, shapeOf } from './statement.ts';
import { textOf } from './values.ts';
import { MESSAGE_BYTES_MAX, type Message, parse, response } from './wire.ts';

/** The simulated TLS is one line in each direction. Plain bytes follow. */
const TLS_HELLO = Buffer.from('FIREDRILL-TLS hello ');
const TLS_ACCEPT = Buffer.from('FIREDRILL-TLS accept {}\n');
/** Round figures of our own for the time that a command takes. */
const [STEP_US_MIN, STEP_US_SPAN] = [50, 600];
const UNSUPPORTED_REMEDY = 'docs/guides/mongodb.md lists what is not simulated';
const OPEN_TO_ALL = /^(ping|build[Ii]nfo)$/;
/** These are no work of a request, so the search for races does not stop them. */
const SETUP = /^(ping|build[Ii]nfo|getParameter|getMore|killCursors|create|createIndexes|list\w+)$/;

/** What the front knows of a driver's logical session. Its commands may come on any connection. */
export interface Session {
  /** The transaction that the client has begun and has not tried to end, with its latest command. */
  unended: { readonly transaction: Transaction; readonly connection: Connection; readonly command: Doc } | undefined;
  /** The driver's retry of a commit is lost like its first attempt. */
  lostCommit: { readonly txnNumber: string; readonly commits: boolean } | undefined;
}

/** What a connection needs of its server. */
export interface Front {
  readonly host: ServerHost;
  readonly run: RunState;
  readonly engine: Engine;
  readonly passwords: Passwords;
  readonly connections: Set<Connection>;
  readonly isPrimary: boolean;
  hello(connection: number, name: string): Doc;
  session(id: string): Session;
}

interface Request extends Message {
  readonly site: string;
  readonly sentUs: Us;
  steered?: SteeredStatement | undefined;
  /** A fault will lose its answer. */
  isLost?: boolean;
}

/** A simulated TCP connection. It serves one command at a time. */
export class Connection {
  readonly number: number;
  readonly end: StreamEnd;
  /** The first is being served. */
  readonly requests: Request[] = [];
  last: Request | undefined;
  isWaiting = false;
  private readonly front: Front;
  private readonly host: ServerHost;
  private readonly login: Login;
  private unread: Buffer[] = [];
  private unreadBytes = 0;
  private neededBytes = 4;
  private site = '';
  private isNew = true;

  constructor(front: Front, end: StreamEnd) {
    this.front = front;
    this.host = front.host;
    this.end = end;
    this.number = ++front.run.counts.connections;
    this.login = new Login(front.passwords);
  }

  get events(): StreamEvents {
    // As on a real server, a command that has arrived still runs when its client has gone.
    const onEnd = (): void => {
      if (this.front.connections.delete(this)) this.end.close();
    };
    return {
      onOpen: () => this.front.connections.add(this),
      onData: (bytes, _, sites) => this.receive(bytes, sites),
      onDrain() {},
      onEnd,
      onError: onEnd,
    };
  }

  /** Resets the connection, and forgets the commands that have not begun. */
  cut(): void {
    this.requests.length = 0;
    if (this.front.connections.delete(this)) this.end.reset();
  }

  private receive(data: Uint8Array, sites: readonly Site[]): void {
    if (this.unreadBytes === 0) this.site = sites[0]?.[1] ?? '';
    this.unread.push(Buffer.from(data));
    this.unreadBytes += data.length;
    while (this.unreadBytes >= this.neededBytes && this.front.connections.has(this)) {
      const bytes = this.unread.length === 1 ? this.unread[0]! : Buffer.concat(this.unread);
      const isTls = this.isNew && bytes.subarray(0, 4).equals(TLS_HELLO.subarray(0, 4));
      const size = isTls ? bytes.indexOf('\n') + 1 || bytes.length + 1 : bytes.readInt32LE(0);
      if (size < 16 || size > MESSAGE_BYTES_MAX) return void this.cut();
      this.unread = [size > bytes.length ? bytes : bytes.subarray(size)];
      this.unreadBytes = this.unread[0]!.length;
      this.neededBytes = size > bytes.length ? size : 4;
      if (size > bytes.length) return;
      this.isNew = false;
      if (isTls) this.end.write(TLS_ACCEPT);
      else this.enqueue(bytes.subarray(0, size));
    }
  }

  private enqueue(bytes: Buffer): void {
    let message: Message | number;
    try {
      message = parse(bytes);
    } catch (error) {
      if (!(error instanceof BsonError)) throw error;
      return void this.cut();
    }
    if (typeof message === 'number')
      this.host.unsupported(`MongoDB's opcode ${message}`, this.site, 'use a newer driver');
    else if (this.requests.push({ ...message, site: this.site, sentUs: this.host.nowUs }) === 1) this.serve();
  }

  private serve(): void {
    const [request] = this.requests;
    if (request === undefined) return;
    const { command, site } = request;
    const name = commandName(command);
    if (/^(hello|is[mM]aster|sasl\w+|endSessions|logout|authenticate)$/.test(name))
      return void this.greet(request, name);
    if (this.front.passwords.users !== undefined && !this.login.isDone && !OPEN_TO_ALL.test(name))
      return void this.finish(request, failure(13, 'Unauthorized', `Command ${name} requires authentication`), '');
    const unsupported = unsupportedIn(command);
    if (unsupported !== '') return void this.host.unsupported(`MongoDB's ${unsupported}`, site, UNSUPPORTED_REMEDY);
    this.last = request;
    // Any further use of its number shows that the client is done with a transaction, or that it goes on here.
    if (command.has('txnNumber')) this.front.session(sessionOf(command)).unended = undefined;
    if (!this.host.isSteered || SETUP.test(name)) return void this.admit(request);
    const statement = (request.steered = this.steered(command, site));
    this.host.stop({ when: 'before', statement, go: () => this.admit(request), cut: () => this.cut() });
  }

  /** The commands that only concern the connection. No fault waits for them. */
  private greet(request: Request, name: string): void {
    const { command, site } = request;
    const { host, login } = this;
    const start = (given: Doc): Doc | undefined =>
      Object.hasOwn(MECHANISMS, String(given.get('mechanism'))) ? login.start(given, host.random()) : undefined;
    if (name === 'endSessions' || name === 'logout') return void this.send(request, success());
    if (/^(hello|is[mM]aster)$/.test(name)) {
      const reply = this.front.hello(this.number, name);
      const started = start(docOf(command.get('speculativeAuthenticate')));
      if (command.has('saslSupportedMechs')) reply.set('saslSupportedMechs', Object.keys(MECHANISMS));
      if (started !== undefined) reply.set('speculativeAuthenticate', started);
      return void this.send(request, success(reply));
    }
    const step = name === 'saslContinue' ? login.continue(command) : start(command);
    if (step !== undefined) this.send(request, success(step));
    else if (name !== 'saslContinue')
      host.unsupported(`MongoDB's login by ${command.get('mechanism')}`, site, 'log in with a password');
    else if (this.front.passwords.users === undefined)
      host.unsupported(
        `a login to MongoDB as ${login.user} with an unknown password`,
        site,
        'give it to mongodb() under `users`',
      );
    else {
      host.note(`connection ${this.number}: rejects the login of ${login.user}`, site);
      host.rejected('18 Authentication failed.');
      this.send(request, failure(18, 'AuthenticationFailed', 'Authentication failed.'));
    }
  }

  private admit(request: Request): void {
    const { host } = this;
    const { command, site } = request;
    if (this.requests[0] !== request) return;
    const fault = host.pass(POINT.before, classOf(command), this.end);
    const commits = fault?.kind === FAULT.resetBefore ? undefined : this.lostCommit(command);
    if (fault?.kind === FAULT.resetBefore || commits === false) {
      this.show(request, 'does not run, because the connection is lost', undefined, true);
      return void this.cut();
    }
    request.isLost = commits === true;
    const slowUs = fault?.kind === FAULT.slow ? Number(fault.params['ms']) * MS : 0;
    host.after(slowUs + STEP_US_MIN + (host.random() % STEP_US_SPAN), () => {
      if (this.requests[0] !== request) return;
      const rejection = this.front.isPrimary ? undefined : notPrimary(command);
      if (rejection !== undefined) return void this.finish(request, rejection, '');
      const waits = (holders: readonly Transaction[]): void => {
        this.isWaiting = true;
        if (request.steered !== undefined) request.steered.hasWaited = true;
        this.show(
          request,
          holders.length === 0 ? 'waits' : `waits for transaction ${holders.map(({ number }) => number).join(' or ')}`,
          holders,
        );
      };
      this.front.engine.submit(
        { command, site, waits, done: (reply, committed) => this.finish(request, reply, committed) },
        slowUs,
      );
    });
  }

  /** Whether a commit whose answer is to be lost takes place. Undefined for any other command. */
  private lostCommit(command: Doc): boolean | undefined {
    if (commandName(command) !== 'commitTransaction') return undefined;
    const session = this.front.session(sessionOf(command));
    const txnNumber = textOf(command.get('txnNumber'));
    const earlier = session.lostCommit;
    session.lostCommit = undefined;
    if (earlier?.txnNumber === txnNumber) return earlier.commits;
    const fault = this.host.pass(POINT.commit, this.front.engine.transactionOf(command)?.lastWrite ?? '', this.end);
    if (fault !== undefined) session.lostCommit = { txnNumber, commits: fault.params['commits'] !== 'no' };
    return session.lostCommit?.commits;
  }

  private finish(request: Request, reply: Doc, committed: string): void {
    const { host, front } = this;
    const { command, steered } = request;
    const [name, transaction, error] = [commandName(command), front.engine.transactionOf(command), errorIn(reply)];
    this.isWaiting = false;
    if (transaction?.isOpen) front.session(sessionOf(command)).unended = { transaction, connection: this, command };
    if (error !== undefined && !isRoutine(name, reply))
      host.rejected(`${textOf(error.get('code'))} ${error.get('errmsg')}`);
    if (committed !== '') host.pass(POINT.committed, committed, this.end);
    const isLost = host.pass(POINT.after, classOf(command), this.end) !== undefined || request.isLost;
    const outcome = host.isRecording ? outcomeOf(command, reply) : '';
    const delayUs = delayOf(reply, transaction?.conflicts);
    const remark = isLost ? ', but the reply is lost' : delayUs > 0 ? `, and the reply takes ${delayUs / MS} ms` : '';
    // A change stream asks once a second.
    if (isLost || name !== 'getMore' || outcome !== 'no document')
      this.show(request, outcome + remark, undefined, isLost);
    if (isLost) return void this.cut();
    const send = (): void => this.send(request, reply);
    const go = delayUs === 0 ? send : (): void => void host.after(delayUs, send);
    if (steered === undefined) return void go();
    Object.assign(steered, { outcome, leavesIdle: transaction?.isOpen !== true });
    host.stop({ when: 'after', statement: steered, go, cut: () => this.cut() });
  }

  private send(request: Request, reply: Doc): void {
    if (this.requests[0] !== request) return;
    if (!request.isOneWay && this.front.connections.has(this))
      this.end.write(response(request, this.front.run.aliases.stamp(reply)));
    this.requests.shift();
    this.serve();
  }

  private steered(command: Doc, site: string): SteeredStatement {
    const { collections } = this.front.run;
    return {
      session: command.has('lsid') ? this.front.session(sessionOf(command)) : this,
      client: this.host.peerOf(this.end).name,
      shape: shapeOf(command),
      kind: isEnding(commandName(command)) ? 'end' : 'work',
      isInTransaction: command.has('autocommit') && !isTrue(command.get('startTransaction')),
      site,
      text: () => commandText(command),
      access: () => accessOf(command, (namespace) => collections.tableOf(namespace)),
      hasWaited: false,
      leavesIdle: false,
      outcome: '',
    };
  }

  private show(
    { command, site, sentUs }: Request,
    outcome: string,
    holders?: readonly Transaction[],
    isLost = false,
  ): void {
    const { host, front } = this;
    if (!host.isRecording) return;
    const [peer, text, transaction] = [
      host.peerOf(this.end),
      commandText(command),
      front.engine.transactionOf(command),
    ];
    const sessionNumber = ({ number }: Transaction): number => TRANSACTION_SESSIONS + number;
    host.note(
      `${transaction === undefined ? '' : `transaction ${transaction.number} of `}${peer.name}: ${text} -> ${outcome}`,
      site,
      {
        type: 'statement',
        server: 'mongodb',
        session: transaction === undefined ? this.number : sessionNumber(transaction),
        client: peer.id,
        site,
        text,
        outcome,
        ...(isLost && { mishap: 'lost' }),
        state: transaction?.isOpen ? 'transaction' : 'idle',
        sentUs,
        ...(transaction !== undefined && { transaction: transaction.number }),
        ...(holders !== undefined && { waitsFor: holders.map(sessionNumber) }),
      },
    );
  }
}

/** A transaction moves between connections, so in traces it is a session of its own. Their numbers begin here. */
const TRANSACTION_SESSIONS = 1_000;

/** Drivers and mongoose expect these errors, and handle them by themselves. */
function isRoutine(name: string, reply: Doc): boolean {
  return (
    reply.has('errorLabels') ||
    name === 'abortTransaction' ||
    /^Namespace(Exists|NotFound)$/.test(String(reply.get('codeName')))
  );
}
