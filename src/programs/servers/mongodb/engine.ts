/** Runs the commands of all clients on the real server, one at a time, and does the server's periodic jobs in virtual time. */

import { MS, SECOND, type Us } from '../../../sim/time.ts';
import type { Closable } from '../../kernel/calls.ts';
import type { ServerHost } from '../server.ts';
import { type Aliases, opensStream } from './aliases.ts';
import { bigintOf, type Doc, dataOf, docOf, int64, integerOf, isTrue, listOf, type Value } from './bson.ts';
import { type Conflicts, isConflict, oneMore } from './conflicts.ts';
import { type Collections, expiriesOf } from './data.ts';
import { interrupted, timedOut } from './errors.ts';
import { FAULT } from './faults.ts';
import { AT_ONCE, Parked, type RealMongo } from './real.ts';
import { rewritten } from './rewrite.ts';
import {
  batchOf,
  classOf,
  collectionOf,
  commandName,
  hasChanged,
  isEnding,
  isSchemaChange,
  isWrite,
  namespacesOf,
} from './statement.ts';

/** The defaults of `transactionLifetimeLimitSeconds` and `ttlMonitorSleepSecs`. */
const [TRANSACTION_US, TTL_US] = [60 * SECOND, 60 * SECOND];
/** How long a `getMore` waits for data when it names no time. */
const AWAIT_MS = 1_000;
/** A write that meets a transaction sleeps for some milliseconds between its attempts. */
const BACK_OFF_US = 5 * MS;

/** What the starts of a host share in one run. */
export interface RunState {
  readonly real: RealMongo;
  readonly collections: Collections;
  readonly aliases: Aliases;
  /** The names of the commands that clients have sent. */
  readonly commands: Set<string>;
  readonly counts: { connections: number; transactions: number; elections: number };
  /** False once the next run has begun. */
  isLatest(): boolean;
}

export interface Transaction {
  readonly number: number;
  readonly txnNumber: bigint;
  readonly lsid: Doc;
  readonly sinceUs: Us;
  readonly site: string;
  readonly touched: Set<string>;
  readonly written: Set<string>;
  readonly timer: Closable;
  /** The class of its last command that changed a document. */
  lastWrite: string;
  /** False once the server has ended it. */
  isOpen: boolean;
  /** Those of its session since the last commit. */
  conflicts: Conflicts | undefined;
}

/** A client's command on its way through the server. */
export interface Job {
  readonly command: Doc;
  readonly site: string;
  /** It has to wait, perhaps for these transactions. */
  waits(holders: readonly Transaction[]): void;
  /** `committed` is the class of a write that has become lasting with it, or ''. */
  done(reply: Doc, committed: string): void;
}

interface Running extends Job {
  readonly sent: Doc;
  parked?: Parked | undefined;
  limit?: Closable;
  retry?: Closable | undefined;
  /** A `getMore` has waited long enough. */
  isDue?: boolean;
}

export const sessionOf = (command: Doc): string => dataOf(docOf(command.get('lsid')).get('id')).toString('hex');

export class Engine {
  /** The latest transaction of each session. */
  private readonly transactions = new Map<string, Transaction>();
  private readonly waiting = new Set<Running>();
  private readonly host: ServerHost;
  private readonly run: RunState;
  private hasUnseenWrites = true;

  constructor(host: ServerHost, run: RunState) {
    this.host = host;
    this.run = run;
    host.after(TTL_US, () => this.expire());
  }

  get isAtRest(): boolean {
    return this.open.length === 0 && [...this.waiting].every(({ command }) => command.has('getMore'));
  }

  private get open(): Transaction[] {
    return [...this.transactions.values()].filter(({ isOpen }) => isOpen);
  }

  private get unixMs(): number {
    return Math.floor(this.host.unixUs() / MS);
  }

  transactionOf(command: Doc): Transaction | undefined {
    const latest = command.has('autocommit') ? this.transactions.get(sessionOf(command)) : undefined;
    return latest?.txnNumber === bigintOf(command.get('txnNumber')) ? latest : undefined;
  }

  /** `spentUs` of its time limit have passed already. */
  submit(job: Job, spentUs: Us): void {
    const { host } = this;
    const { aliases } = this.run;
    const { command } = job;
    const limitUs = integerOf(command.get('maxTimeMS')) * MS;
    if (limitUs > 0 && spentUs > limitUs && !command.has('getMore')) {
      this.abort(this.transactionOf(command));
      job.done(timedOut(), '');
      return;
    }
    this.run.real.setTime(host.unixUs());
    const chance = {
      objectId: () => aliases.objectId(this.unixMs, host.random()),
      random: () => host.random(),
      finds: this.finds.bind(this, command),
    };
    const running: Running = { ...job, sent: rewritten(command, chance) };
    aliases.toServer(running.sent);
    this.run.commands.add(commandName(command));
    this.attempt(running);
    if (!this.waiting.has(running)) return;
    if (command.has('getMore'))
      running.limit = host.after(limitUs || AWAIT_MS * MS, () => this.attempt(Object.assign(running, { isDue: true })));
    else if (limitUs > 0) running.limit = host.after(limitUs - spentUs, () => this.cancel(running, timedOut()));
  }

  /** The primary steps down. Cursors survive that. */
  stepDown(): void {
    const writes = [...this.waiting].filter(({ command }) => !command.has('getMore'));
    for (const each of writes) this.cancel(each, interrupted(each.command));
    for (const each of this.open) this.abort(each);
  }

  /** A crash loses waiting writes, open transactions and cursors. All that was acknowledged stays. */
  crash(): void {
    const { real, aliases } = this.run;
    for (const each of this.waiting) this.cancel(each, undefined);
    for (const each of this.open) this.abort(each);
    for (const { id, namespace } of aliases.cursors.values()) {
      const dot = namespace.indexOf('.');
      real.send({ killCursors: namespace.slice(dot + 1), cursors: [id], $db: namespace.slice(0, dot) });
    }
    aliases.cursors.clear();
  }

  /** firedrill itself has written. With `isHidden`, change streams skip it. */
  wroteItself(isHidden: boolean): void {
    this.run.aliases.wrote(this.run.real.awaitMajority(), this.unixMs, isHidden);
  }

  /** See `Chance.finds`. The answer is certain only for a single write that will not wait. */
  private finds(command: Doc, filter: Value | undefined, collation: Value | undefined): boolean | undefined {
    const [namespace = ''] = namespacesOf(command).writes;
    const mayWait = !command.has('autocommit') && this.open.some(({ written }) => written.has(namespace));
    if (mayWait || [...this.waiting].some(({ parked }) => parked) || listOf(command.get('updates')).length > 1)
      return undefined;
    const probe = {
      find: collectionOf(command),
      filter,
      collation,
      let: command.get('let'),
      limit: 1,
      singleBatch: true,
    };
    const count = (more: object): number | undefined =>
      batchOf(this.run.real.send({ ...probe, ...more, $db: command.get('$db') }))?.length;
    // An error would abort the transaction, so the filter is first tried outside it.
    const committed = count({});
    const own = this.transactionOf(command);
    if (committed === undefined) return undefined;
    return (
      (own?.isOpen ? count({ lsid: own.lsid, txnNumber: int64(own.txnNumber), autocommit: false }) : committed) !== 0
    );
  }

  private attempt(job: Running): void {
    const { real, aliases } = this.run;
    const { command, parked } = job;
    const holders = parked === undefined ? this.holdersOf(job) : undefined;
    if (holders !== undefined) return void this.hold(job, holders);
    real.setTime(this.host.unixUs());
    if (parked === undefined) this.begin(job);
    const cursor = aliases.cursorOf(command);
    if ((cursor?.isStream || opensStream(command)) && this.hasUnseenWrites) {
      real.awaitMajority();
      this.hasUnseenWrites = false;
    }
    const reply = parked === undefined ? real.run(job.sent) : real.resume(parked);
    const { writes } = namespacesOf(command);
    for (const namespace of writes) this.run.collections.wrote(namespace);
    job.parked = reply instanceof Parked ? reply : undefined;
    if (reply instanceof Parked) return void this.hold(job, this.writersOf(writes));
    const committed = this.account(command, reply, writes);
    const isEmpty = batchOf(reply)?.length === 0 && bigintOf(docOf(reply.get('cursor')).get('id')) !== 0n;
    if (cursor?.awaitsData && isEmpty && !job.isDue) return void this.waiting.add(job);
    aliases.toClient(command, reply);
    this.leave(job);
    job.done(reply, committed);
  }

  private writersOf(namespaces: readonly string[]): Transaction[] {
    return this.open.filter(({ written }) => namespaces.some((each) => written.has(each)));
  }

  private hold(job: Running, holders: readonly Transaction[]): void {
    if (!this.waiting.has(job)) job.waits(holders);
    this.waiting.add(job);
  }

  /**
   * What a command would wait for inside the server, where it could not be parked: its own session, or the lock of a
   * collection whose schema it changes. Undefined if it can run.
   */
  private holdersOf(job: Running): Transaction[] | undefined {
    const { command } = job;
    const parked = [...this.waiting].filter((each) => each.parked !== undefined);
    const isOwn = (other: Running): boolean =>
      other.sent.has('lsid') && sessionOf(other.command) === sessionOf(command);
    if (job.sent.has('lsid') && parked.some(isOwn)) return [];
    const name = commandName(command);
    const writesOut = name === 'aggregate' && namespacesOf(command).writes.length > 0;
    if (!(isSchemaChange(name) || writesOut) || command.has('autocommit') || this.open.length + parked.length === 0)
      return undefined;
    const namespace = `${command.get('$db')}.${collectionOf(command)}`;
    const existing = this.run.collections.catalog().get(namespace);
    const exists = (index: Doc): boolean =>
      existing?.indexes.some((each) => each.get('name') === index.get('name')) === true;
    if (
      existing !== undefined &&
      (name === 'create' || (name === 'createIndexes' && listOf(command.get('indexes')).map(docOf).every(exists)))
    )
      return undefined;
    const isWide = writesOut || name === 'dropDatabase' || name === 'renameCollection';
    const holders = this.open.filter(({ touched }) => isWide || touched.has(namespace));
    const meetsWrite = parked.some((each) => isWide || namespacesOf(each.command).writes.includes(namespace));
    return holders.length > 0 || meetsWrite ? holders : undefined;
  }

  /** A higher number on a session ends its transaction, and may begin the next. */
  private begin({ command, sent, site }: Running): void {
    if (!sent.has('lsid')) return;
    const [session, txnNumber] = [sessionOf(command), bigintOf(command.get('txnNumber'))];
    const latest = this.transactions.get(session);
    if (latest !== undefined && latest.txnNumber >= txnNumber) return;
    this.abort(latest);
    if (!isTrue(command.get('startTransaction'))) return;
    const transaction: Transaction = {
      number: ++this.run.counts.transactions,
      txnNumber,
      lsid: docOf(sent.get('lsid')),
      sinceUs: this.host.nowUs,
      site,
      touched: new Set(),
      written: new Set(),
      timer: this.host.after(TRANSACTION_US, () => {
        this.host.note(`aborts transaction ${transaction.number}, which has been open for a minute`, site);
        this.abort(transaction);
      }),
      lastWrite: '',
      isOpen: true,
      conflicts: latest?.conflicts,
    };
    this.transactions.set(session, transaction);
  }

  /** Takes note of what a command has done. Returns the class of the write that it has made lasting, or ''. */
  private account(command: Doc, reply: Doc, writes: readonly string[]): string {
    const { collections } = this.run;
    const name = commandName(command);
    const transaction = this.transactionOf(command);
    const change = hasChanged(name, reply) ? classOf(command) : '';
    const isFailed = !isTrue(reply.get('ok')) || reply.has('writeErrors');
    if (isSchemaChange(name) || (name === 'aggregate' && writes.length > 0)) {
      const isIdle =
        reply.has('note') ||
        (name === 'create' && collections.catalog().has(`${command.get('$db')}.${collectionOf(command)}`));
      if (!isIdle) collections.changedSchema(!name.startsWith('create'));
    }
    if (transaction?.isOpen) {
      const own = isEnding(name) ? [] : [`${command.get('$db')}.${collectionOf(command)}`];
      for (const each of [...namespacesOf(command).reads, ...own]) transaction.touched.add(each);
      for (const each of writes) transaction.written.add(each);
      transaction.lastWrite = change || transaction.lastWrite;
      if (!isFailed && !isEnding(name)) return '';
      // Nearly every error aborts a transaction. After the rare other ones this does it, so that no lock stays unknown.
      if (isFailed && !isConflict(reply)) this.abort(transaction);
      else this.close(transaction);
      if (isConflict(reply)) transaction.conflicts = oneMore(transaction.conflicts, this.writersOf(writes)[0]?.number);
      if (isFailed || name === 'abortTransaction') return '';
      transaction.conflicts = undefined;
      for (const each of transaction.written) collections.wrote(each);
      if ([...transaction.touched].some((each) => !transaction.written.has(each))) collections.changedSchema(false);
      this.published(reply);
      return transaction.lastWrite;
    }
    if (!command.has('autocommit') && (isWrite(name) || isSchemaChange(name) || writes.length > 0))
      this.published(reply);
    return change;
  }

  private published(reply: Doc): void {
    this.run.aliases.wrote(reply, this.unixMs);
    this.hasUnseenWrites = true;
    this.wake();
  }

  private abort(transaction: Transaction | undefined): void {
    if (!transaction?.isOpen) return;
    const { lsid, txnNumber } = transaction;
    this.run.real.send({
      abortTransaction: 1,
      lsid,
      txnNumber: int64(txnNumber),
      autocommit: false,
      writeConcern: AT_ONCE,
      $db: 'admin',
    });
    this.close(transaction);
  }

  private close(transaction: Transaction): void {
    transaction.isOpen = false;
    transaction.timer.close();
    this.wake();
  }

  /** Whatever waits tries again, each after a pause from the seed. */
  private wake(): void {
    for (const job of this.waiting)
      job.retry ??= this.host.after(this.host.random() % BACK_OFF_US, () => {
        job.retry = undefined;
        this.attempt(job);
      });
  }

  private leave(job: Running): void {
    this.waiting.delete(job);
    job.limit?.close();
    job.retry?.close();
  }

  private cancel(job: Running, reply: Doc | undefined): void {
    this.leave(job);
    if (job.parked !== undefined) {
      this.run.real.kill(job.parked);
      this.wroteItself(false);
    }
    if (reply === undefined) return;
    job.done(reply, '');
    this.wake();
  }

  /** The TTL monitor. It leaves a collection in which a transaction has written to its next round. */
  private expire(): void {
    const { real, collections } = this.run;
    this.host.after(TTL_US, () => this.expire());
    if (this.host.inForce(FAULT.stepDown) || this.host.inForce(FAULT.down)) return;
    real.setTime(this.host.unixUs());
    for (const [namespace, each] of collections.catalog()) {
      const deletes = expiriesOf(each, this.unixMs);
      if (deletes.length === 0 || this.open.some(({ written }) => written.has(namespace))) continue;
      const reply = real.ask(each.database, { delete: each.name, deletes, writeConcern: AT_ONCE });
      const count = integerOf(reply.get('n'));
      if (count === 0) continue;
      this.host.note(`a TTL index of ${each.name} removes ${count} document${count === 1 ? '' : 's'}`, '');
      collections.wrote(namespace);
      this.published(reply);
    }
  }
}
